/** What may be given for a source. No error repeats a secret. Pure. */
import * as z from "zod";
import { type FieldError, invalidRequest } from "../../../lib/errors.ts";
import { MAX_ENDPOINT_HEADERS, MAX_HEADER_NAME_CHARS } from "../../../lib/http/endpoint_headers.ts";
import { checkEventHeaders } from "../../../lib/http/event_headers.ts";
import { fieldErrors } from "../../../lib/json/validate.ts";
import type { CustomProvider } from "../../../lib/sources/custom_provider.ts";
import { patternFault } from "../../../lib/http/provider_headers.ts";
import { signatureHeadersOf } from "../../../lib/sources/provider.ts";
import { isLogin, isToken, publicKeyOf, TOKEN } from "../../../lib/sources/secrets.ts";
import { PROVIDER_NAMES, type ProviderChoice, providerOf } from "../../../lib/sources/providers.ts";
import { checkTimestampTold, legacyFields } from "../model/legacy_signature.ts";

const { header, value, signs, algorithm, timestamp_header } = legacyFields;
const TOKEN_VALUE = /^[ -z|~]*\{secret\}$/;
/** Two placeholders with nothing between them that ends a digest. */
const UNSEPARATED = /\}[A-Za-z0-9+/=]*\{/;
const fieldPath = z.string().max(200).regex(
  /^[\w@-]+(\.[\w@-]+){0,11}$/,
  "must be a path such as id, event.type or items.0.id",
);
const headerPattern = z.string().max(MAX_HEADER_NAME_CHARS);
const optional = (schema: z.ZodType<string>, description: string): z.ZodType<string | null> =>
  schema.nullable().default(null).meta({ description });

const customGiven = z.strictObject({
  header: header.meta({ description: "The header that has the signature or the token." }),
  value: z.string().max(200).refine(
    (text) =>
      text === text.trim() && !UNSEPARATED.test(text) &&
      (TOKEN_VALUE.test(text) || value.safeParse(text).success && text.split("{timestamp}").length <= 2),
    "must be a template such as sha256={hex}, {base64} or t={timestamp},v1={hex}, or end with {secret} for a token",
  ).meta({ description: "An HMAC such as `sha256={hex}`, or a token such as `Bearer {secret}`." }),
  signs,
  algorithm,
  timestamp_header: timestamp_header.meta({ description: "A header that has the Unix time alone." }),
  id_header: optional(header, "Has the sender's id of the event. Without an id, each repeat is a new event."),
  id_field: optional(fieldPath, "The same as a field of the body. With both, their values are joined."),
  type_header: optional(header, "Has the event's type."),
  type_field: optional(fieldPath, "The same as a field of the body. With both, their values are joined."),
  forward_headers: z.array(headerPattern).max(MAX_ENDPOINT_HEADERS - 2).default([]).meta({
    description: "Like the source's own `forward_headers`, which every provider has.",
  }),
}).superRefine(checkTimestampTold).meta({ description: "Required for the provider `custom`." });

/** The same fields without their defaults, which would overwrite the stored values. */
const customPatch: z.ZodType<Partial<CustomProvider>> = z.strictObject(Object.fromEntries(
  Object.entries(customGiven.shape).map(([name, field]) => [
    name,
    z.optional(field instanceof z.ZodDefault ? field.unwrap() : field).meta(field.meta() ?? {}),
  ]),
)).meta({ description: "An omitted field keeps its value. Null removes an optional header or field." });

const ONLY_CUSTOM: FieldError = { path: "custom", message: 'is only for the provider "custom"' };

/** @param old undefined for a provider other than `custom` @throws ApiError 400 */
export function mergeCustom(old: CustomProvider | undefined, patch: Partial<CustomProvider>): CustomProvider {
  if (old === undefined) throw invalidRequest([ONLY_CUSTOM]);
  const { data, error } = customGiven.safeParse({ ...old, ...patch });
  if (error === undefined) return data;
  throw invalidRequest(fieldErrors(error, "custom"));
}

const QUOTED = /^(["'`]).*\1$|^[“‘„«‚‹].*[”’“»‘›]$/;
/** Before a secret in quotes, this says that the quotes are a part of it. */
const LITERAL = "literal:";

/** The secret that a given text stands for. */
export const secretMeant = (text: string): string =>
  text.startsWith(LITERAL) && QUOTED.test(text.slice(LITERAL.length)) ? text.slice(LITERAL.length) : text;

const secret = z.string().min(1).max(1_024)
  .refine((text) => text === text.trim(), "has a space or a line break at its start or end. Remove it")
  .refine((text) => !/\p{C}/u.test(text.trim()), "has a control character or an invisible one")
  .refine(
    (text) => !QUOTED.test(text),
    `is in quotes. Remove them. If the provider's own secret has them too, write ${LITERAL} before the first`,
  )
  .overwrite(secretMeant);

export const sourcePatch = z.strictObject({
  secrets: z.array(secret).max(2).optional().meta({
    description:
      "The provider's signing secret, or two during a rotation. The first signs what is forwarded. " +
      "Without one, requests get 503. A secret in quotes is refused, unless `literal:` stands before them. Never shown.",
  }),
  custom: customPatch.optional(),
  forward_headers: z.array(headerPattern).max(MAX_ENDPOINT_HEADERS).optional().meta({
    description: "Headers to store with each event and to forward, beside the provider's own. " +
      "Each is a name, or a prefix such as `X-Acme-*`. The list replaces the stored one.",
  }),
});
export type SourcePatch = z.output<typeof sourcePatch>;

export const newSource = z.strictObject({
  name: z.string().regex(/^[a-z0-9][a-z0-9_-]{0,39}$/, "must be 1 to 40 lower-case letters, digits, _ and -")
    .meta({
      description:
        "Unique in the tenant. Its events have the type `{name}.{the provider's type}`, with the suffix `:source` if that is a built-in type.",
    }),
  provider: z.enum(PROVIDER_NAMES),
  secrets: sourcePatch.shape.secrets,
  custom: customGiven.optional(),
  forward_headers: sourcePatch.shape.forward_headers,
});
export type NewSource = z.output<typeof newSource>;

/** The rules that concern several fields. */
export function sourceProblems(source: ProviderChoice, secrets: readonly string[]): FieldError[] {
  const { custom } = source;
  if ((source.provider === "custom") !== (custom !== undefined)) {
    return [custom ? ONLY_CUSTOM : { path: "custom", message: 'is required for the provider "custom"' }];
  }
  const provider = providerOf(source), { signatures } = provider, errors: FieldError[] = [];
  const isInHeader = signatures.some((format) => isToken(format) && !isLogin(format));
  const isPublicKey = signatures.some(({ algorithm }) => algorithm === "ecdsa");
  for (const [i, text] of secrets.entries()) {
    const path = `secrets.${i}`;
    if (provider.secretPattern?.test(text) === false || isPublicKey && publicKeyOf(text) === null) {
      errors.push({ path, message: `must be ${provider.secretHelp}` });
    } else if (isInHeader && /[^ -~]/.test(text)) {
      errors.push({ path, message: "must be ASCII, because a header carries it" });
    } else if (secrets.indexOf(text) < i) errors.push({ path, message: "is listed twice" });
  }
  for (const [i, pattern] of source.forward_headers?.entries() ?? []) {
    const message = patternFault(provider, pattern);
    if (message !== null) errors.push({ path: `forward_headers.${i}`, message });
  }
  if (custom === undefined) return errors;
  if (
    custom.value.includes(TOKEN) &&
    (custom.signs !== "{body}" || custom.algorithm !== "sha256" || custom.timestamp_header)
  ) {
    errors.push({
      path: "custom.value",
      message:
        'is a token, so signs, algorithm and timestamp_header do not apply. They must be "{body}", "sha256" and null',
    });
  }
  const signing = signatureHeadersOf(provider).map((name) => name.toLowerCase());
  for (const field of ["id_header", "type_header", "forward_headers"] as const) {
    for (const name of [custom[field] ?? []].flat()) {
      // Any name that an event may have is accepted, also one that looks like a credential's.
      if (!signing.includes(name.toLowerCase()) && checkEventHeaders({ [name]: "x" }).length === 0) continue;
      const fault = patternFault(provider, name);
      if (fault === null) continue;
      errors.push({
        path: `custom.${field}`,
        message: `cannot have ${name}, which ${fault}`,
      });
    }
  }
  return errors;
}
