/** The part for custom headers. Their values are sealed, so it lists only the names. */
import { headersNotSent, spelledName } from "../../../../../lib/http/endpoint_headers.ts";
import { malformed } from "../../../../../lib/json/json.ts";
import { typed } from "../../../forms/fields.tsx";
import { Facts } from "../../../ui/kit.ts";
import { Checkbox, Input } from "./input.tsx";
import type { Part } from "./part.ts";

/** @throws ApiError 400 */
function headerOf(line: string): [name: string, value: string] {
  const [, name, value = ""] = /^([^:\s]+)\s*:(.*)$/.exec(line) ?? [];
  if (name === undefined) throw malformed("must be lines of Name: value", "headers");
  return [name, value.trim()];
}

export const headersPart: Part = {
  setting: "headers",
  labels: { headers: "Custom headers" },
  render(f) {
    const names = f.row?.header_names ?? [], notSent = headersNotSent(f.row ?? {}), isSet = names.length > 0;
    const list = names.map((name) =>
      spelledName(f.row!, name) + (notSent.includes(name) ? " (not sent)" : ": ***")
    )
      .join(", ");
    const effect = f.row && f.kind === "s3"
      ? "S3 obeys its own, such as x-amz-server-side-encryption. The others become metadata that every reader can see."
      : f.row?.destination
      ? "They become attributes that every reader can see."
      : f.row === null
      ? "Values are stored encrypted. In AWS, every reader of the destination sees them."
      : "Values are encrypted.";
    return (
      <div class="stack tight">
        {isSet && <Facts of={{ "Headers in use": <code>{list}</code> }} />}
        <Input
          f={f}
          name="headers"
          label="Custom headers"
          rows={3}
          placeholder={isSet ? "Unchanged" : "X-Route: eu"}
          hint={`One Name: value per line. ${effect}${
            isSet ? " New headers replace all that are in use." : ""
          }`}
          unset={isSet ? undefined : "None"}
        />
        {isSet && <Checkbox f={f} name="no_headers" label="Remove all custom headers" />}
      </div>
    );
  },
  read({ c: { form } }) {
    const lines = typed(form, "headers").split("\n").map((line) => line.trim()).filter(Boolean);
    const headers = new Map<string, string>();
    for (const [name, value] of lines.map(headerOf)) {
      if (headers.has(name)) {
        throw malformed("must not have a name twice. Put its values on one line", "headers");
      }
      headers.set(name, value);
    }
    if (headers.size > 0) return { headers: Object.fromEntries(headers) };
    return form.has("no_headers") ? { headers: null } : {};
  },
};
