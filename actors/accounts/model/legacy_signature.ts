/** What may be given as the signature of an old system (`lib/signing/legacy_signing.ts` makes it). Pure. */
import * as z from "zod";
import { LEGACY_ALGORITHMS, type LegacyFormat } from "../../../lib/signing/legacy_signing.ts";
import { text } from "../../../lib/text/text_schemas.ts";
import { nameFault } from "../../../lib/http/endpoint_headers.ts";

/** Visible ASCII and spaces, without braces, or the timestamp's place. */
const AROUND = "(?:[ -z|~]|\\{timestamp\\})*";
const VALUE = new RegExp(`^${AROUND}\\{(?:hex|base64)\\}${AROUND}$`);
const SIGNS = new RegExp(`^${AROUND}\\{body\\}$`);
const MAX_CHARS = 200;

const headerName = z.string().max(MAX_CHARS).superRefine((name, context) => {
  const message = nameFault(name.toLowerCase());
  if (message !== null) context.addIssue({ code: "custom", message });
});

export const legacyFields = {
  header: headerName.meta({ description: "The header that has the signature." }),
  value: z.string().max(MAX_CHARS).regex(
    VALUE,
    "must have {hex} or {base64} once, and else only visible ASCII and {timestamp}",
  ).meta({ description: "Its value: `sha256={hex}`, `{base64}`, `t={timestamp},v1={hex}`." }),
  signs: z.string().max(MAX_CHARS).regex(SIGNS, "must end with {body}, and may have {timestamp} before it")
    .default("{body}").meta({ description: "What the HMAC is of: `{body}` or `{timestamp}.{body}`." }),
  algorithm: z.enum(LEGACY_ALGORITHMS).default("sha256"),
  timestamp_header: headerName.nullable().default(null).meta({
    description: "A header that has the timestamp alone, where the old system had one.",
  }),
  secret: text(256).meta({ description: "The old secret as text. Never shown." }),
};

export const legacyGiven = z.strictObject(legacyFields).superRefine(checkTimestampTold);

export function checkTimestampTold(
  { header, value, signs, timestamp_header }: LegacyFormat,
  context: z.RefinementCtx,
): void {
  const fault = (path: string, message: string) =>
    context.addIssue({ code: "custom", path: [path], message });
  if (timestamp_header?.toLowerCase() === header.toLowerCase()) {
    fault("timestamp_header", "must be another one than header");
  }
  const told = timestamp_header !== null || value.includes("{timestamp}");
  if (SIGNS.test(signs) && signs.includes("{timestamp}") && !told) {
    fault("signs", "has {timestamp}, which no header carries: put it into value, or name a timestamp_header");
  }
}
