/** The logins of `pylota-webhooks relay` that come from files, and are read again when they are refused. */
import { parseKey } from "../lib/api_key_text.ts";
import type { Credential } from "../lib/runtime/credential.ts";
import type { LogFields } from "../lib/runtime/log.ts";
import { LoginFiles, type LoginFormat, POSTGRES_URLS, TOKEN } from "../lib/settings/login_files.ts";
import type { Line } from "./command.ts";

const API_KEY: LoginFormat<string> = {
  ...TOKEN,
  parse(text) {
    if (parseKey(text) === null) throw new Error("not an API key");
    return [text];
  },
};

export function relayLogins(
  line: Line,
  url: string,
  log: { say(what: string, text: string, more: LogFields): void },
): Partial<Record<"database" | "key", Credential<string> | undefined>> {
  if (line.host.storage.files === null) return {};
  const files = new LoginFiles(line.env, line.host.storage.files);
  files.log = {
    info: (what, fields = {}) => log.say(what, `${fields.variable} has a new login`, fields),
    error: (what, fields = {}) =>
      log.say(what, `${fields.variable} has no new login (${fields.reason})`, fields),
  };
  return {
    database: line.text("postgres") === undefined
      ? files.credentialOf("PM_OUTBOX", url, POSTGRES_URLS)
      : undefined,
    key: files.credentialOf("PYLOTA_KEY", line.env.PYLOTA_KEY ?? "", API_KEY),
  };
}
