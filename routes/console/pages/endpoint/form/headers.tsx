/** The part for custom headers. Each stored header is a row of its own, and its sealed value is never shown. */
import { headersNotSent, spelledName } from "../../../../../lib/http/endpoint_headers.ts";
import { malformed } from "../../../../../lib/json/json.ts";
import { typed } from "../../../forms/fields.tsx";
import type { Html } from "../../../table.ts";
import { Facts } from "../../../ui/kit.ts";
import { Checkbox, Input } from "./input.tsx";
import type { EndpointForm, Part } from "./part.ts";

const valueField = (name: string): string => `header_value_${name}`;
const removeField = (name: string): string => `header_remove_${name}`;

/** @throws ApiError 400 */
function headerOf(line: string): [name: string, value: string] {
  const [, name, value = ""] = /^([^:\s]+)\s*:(.*)$/.exec(line) ?? [];
  if (name === undefined) throw malformed("must be lines of Name: value", "headers");
  return [name, value.trim()];
}

/** @param name in lower case */
function StoredHeader({ f, name }: { f: EndpointForm; name: string }): Html {
  const spelled = spelledName(f.row!, name), isSent = !headersNotSent(f.row!).includes(name);
  if (f.isReadOnly) return <Facts of={{ [spelled]: isSent ? "***" : "Not sent" }} />;
  return (
    <div class="header-row">
      <Input
        f={f}
        name={valueField(name)}
        label={spelled}
        secret
        placeholder={isSent ? "Unchanged" : "Not sent"}
      />
      <Checkbox f={f} name={removeField(name)} label={`Remove ${spelled}`} />
    </div>
  );
}

function effectOf({ row, kind }: EndpointForm): string {
  if (row === null) return "Values are stored encrypted. In AWS, every reader of the destination sees them.";
  if (kind === "s3") {
    return "S3 obeys its own, such as x-amz-server-side-encryption. The others become metadata that every reader can see.";
  }
  return row.destination ? "They become attributes that every reader can see." : "Values are encrypted.";
}

/** What the rows change. A header that somebody added while the form was open has no row, and stays. */
const rowChanges = ({ c: { form }, row }: EndpointForm): [name: string, value: string | null][] =>
  (row?.header_names ?? []).flatMap((name): [string, string | null][] => {
    const value = form.has(removeField(name)) ? null : typed(form, valueField(name));
    return value === "" ? [] : [[spelledName(row!, name), value]];
  });

export const headersPart: Part = {
  setting: "headers",
  labels: { headers: "Custom headers" },
  render(f) {
    const names = f.row?.header_names ?? [], isSet = names.length > 0;
    return (
      <div class="stack tight">
        {names.map((name) => <StoredHeader f={f} name={name} />)}
        <Input
          f={f}
          name="headers"
          label={isSet ? "Add headers" : "Custom headers"}
          rows={isSet ? 2 : 3}
          placeholder="X-Route: eu"
          hint={`One Name: value per line. ${effectOf(f)}`}
          unset={isSet ? undefined : "None"}
        />
      </div>
    );
  },
  read(f) {
    const lines = typed(f.c.form, "headers").split("\n").map((line) => line.trim()).filter(Boolean);
    const changes = [...rowChanges(f), ...lines.map(headerOf)];
    if (new Set(changes.map(([name]) => name.toLowerCase())).size < changes.length) {
      throw malformed("must not have a name twice. Put its values on one line", "headers");
    }
    return changes.length > 0 ? { headers: Object.fromEntries(changes) } : {};
  },
};
