/** The access key of an AWS destination. It always comes from the endpoint, and never from this machine. No message repeats a value. */
import * as z from "zod";
import type { FieldError } from "../../errors.ts";
import { MASK } from "../../http/auth/credentials.ts";
import { unquote } from "../../text/text.ts";
import { ONE_LINE } from "../../text/text_schemas.ts";
import type { Credentials } from "../kind.ts";

const MAX_KEY_CHARS = 256, MAX_SESSION_TOKEN_CHARS = 8_192;
const VISIBLE_ASCII = /^[!-~]*$/, ASCII_RULE = "must be visible ASCII without spaces inside";

/** As in `~/.aws/credentials`, or the console's lines for a shell. */
const ASSIGNMENT = /^(?:export |set |\$env:)?aws_(?:access_key_id|secret_access_key|session_token) *=/i;

const pasted = (max: number): z.ZodString =>
  z.string().max(max, { abort: true }).overwrite((text) => unquote(unquote(text).replace(ASSIGNMENT, "")))
    .min(1, "must not be empty")
    .refine((text) => text !== MASK, `is ${MASK}, which only stands for a secret: enter the value itself`);

export const credentialFields = z.object({
  access_key_id: pasted(MAX_KEY_CHARS).regex(VISIBLE_ASCII, ASCII_RULE).meta({
    description: "The id of the access key.",
  }),
  secret_access_key: pasted(MAX_KEY_CHARS).regex(ONE_LINE, "must be one line").meta({
    description: "The secret of the access key.",
  }),
  session_token: pasted(MAX_SESSION_TOKEN_CHARS).regex(VISIBLE_ASCII, ASCII_RULE).nullish().meta({
    description: "Only for a temporary access key. Deliveries fail once it has expired.",
  }),
});

const KEY_ID = /^(AKIA|ASIA)[A-Z0-9]{16}$/;

/** The slips that AWS would only report as an unknown key. */
export function credentialsFault(given: Record<string, unknown>): FieldError | null {
  const { access_key_id: id, secret_access_key: secret, session_token: token } = given as Credentials;
  if (!id || !secret) return null;
  if (KEY_ID.test(secret)) {
    return { path: "secret_access_key", message: "is the id of an access key. Give the key's secret" };
  }
  return KEY_ID.exec(id)?.[1] === "ASIA" && !token
    ? {
      path: "session_token",
      message: "is required, because an access key id that begins with ASIA is temporary",
    }
    : null;
}
