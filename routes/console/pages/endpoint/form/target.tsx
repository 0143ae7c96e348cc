/** Where an endpoint's events go: its URL, or the fields that its destination kind declares. */
import type * as z from "zod";
import { storedCredentials } from "../../../../../actors/accounts/endpoints/credentials/url_credentials.ts";
import { hasMask } from "../../../../../lib/destinations/chat/masking.ts";
import type { KindName } from "../../../../../lib/destinations/kinds.ts";
import { CONFIGURATIONS, isBoolean } from "../../../../../lib/destinations/schemas.ts";
import { malformed } from "../../../../../lib/json/json.ts";
import { MAX_URL_BYTES } from "../../../../../lib/limits.ts";
import { typed } from "../../../forms/fields.tsx";
import { offersKind } from "../../../offers.ts";
import { Prose } from "../../../ui/kit.ts";
import { ChatChoices, confirmedBody } from "./chat_choices.tsx";
import { Checkbox, Input, type InputSpec, labelsFor, When } from "./input.tsx";
import type { Part } from "./part.ts";

const REMOVE_CREDENTIALS = "no_credentials";

export const urlPart: Part = {
  setting: "url",
  labels: { url: "URL" },
  render: (f) => (
    <>
      <Input
        f={f}
        name="url"
        label="URL"
        stored={f.formerUrl ?? f.row?.url}
        placeholder="https://"
        hint={f.row && hasMask(f.row.url) &&
          "*** stands for its secret part. Leave it, or paste a whole new URL."}
        attributes={{ inputmode: "url", maxlength: MAX_URL_BYTES }}
      >
        {f.row && f.refusal && storedCredentials(f.row).length > 0 && (
          <Checkbox f={f} name={REMOVE_CREDENTIALS} label="Remove the stored credentials and headers" />
        )}
      </Input>
      <ChatChoices f={f} />
    </>
  ),
  read(f) {
    const { c: { form }, row } = f;
    const removed = row !== null && form.has(REMOVE_CREDENTIALS) ? storedCredentials(row) : [];
    const url = typed(form, "url");
    if (url === "") throw malformed("is required", "url");
    return { url, ...confirmedBody(f), ...Object.fromEntries(removed.map((field) => [field, null])) };
  },
  // Where the form gives no credentials, what the API says of them belongs to the URL.
  locate: ({ path, message }, { c }) =>
    (path === "auth" || path === "tls" || message.startsWith("must be given again")) && !c.form.get("auth") &&
    {
      path: "url",
      message: message.startsWith("must be given again")
        ? "leads to another server, and stored credentials and headers do not follow. Remove them here, then enter them again."
        : path === "tls"
        ? "must begin with https while the endpoint has certificates. Remove them first."
        : `has a user name or password, which ${message}`,
    },
};

/** `Queue URL` for `queue_url`. */
const labelOf = (name: string): string =>
  name.replaceAll("_", " ").replace(/^.|\b(url|arn|id)$/g, (text) => text.toUpperCase());

const inputsOf = (kind: string, { shape }: z.ZodObject, secret: boolean): (InputSpec & { kind: string })[] =>
  Object.entries<z.ZodType>(shape).map(([name, field]) => ({
    kind,
    name,
    label: labelOf(name),
    hint: field.description,
    optional: field.safeParse(undefined).success,
    secret,
    choices: isBoolean(field) ? { "": "Automatic", true: "Yes", false: "No" } : undefined,
  }));

const INPUTS = [...CONFIGURATIONS].flatMap(([kind, { fields, credentials }]) => [
  ...inputsOf(kind, fields, false),
  ...inputsOf(kind, credentials, true),
]);

/** Kinds share the input for a name, so an access key survives a change of kind. A kind's own fields come first. */
const SHARED_INPUTS = [...Map.groupBy(INPUTS, ({ name }) => name).values()]
  .map((same) => ({ ...same[0]!, kinds: same.map(({ kind }) => kind) }))
  .sort((a, b) => a.kinds.length - b.kinds.length);

export const destinationPart: Part = {
  setting: "destination",
  labels: labelsFor(INPUTS),
  render: (f) =>
    SHARED_INPUTS.filter(({ kinds }) =>
      kinds.some((kind) => kind === f.kind || !f.row && offersKind(f.c, kind as KindName))
    ).map((input) => (
      <When kinds={input.kinds}>
        <Input
          f={f}
          {...input}
          hint={input.optional && <Prose text={input.hint} />}
          // A default may depend on other fields, which its hint explains.
          optional={input.optional && !input.hint.includes("Default:")}
          stored={String(f.row?.destination?.[input.name] ?? "")}
          placeholder={f.row && input.secret ? "Unchanged" : undefined}
        />
      </When>
    )),
  read({ c: { form }, kind, row }) {
    const inputs = INPUTS.filter((input) => input.kind === kind),
      destination: Record<string, unknown> = { kind };
    const keepsCredentials = row !== null && !inputs.some(({ name, secret }) => secret && typed(form, name));
    for (const { name, secret, optional, choices } of inputs) {
      if (secret ? keepsCredentials : !form.has(name)) continue;
      const text = typed(form, name);
      destination[name] = text === "" && optional ? null : choices ? text === "true" : text;
    }
    return { destination };
  },
};
