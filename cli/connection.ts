/** Finds the service's URL and API key in the environment. */
import { baseOf, ignoredLogin } from "../clients/cli/settings.js";
import { misspells } from "../lib/text/nearest.ts";
import { artifactIn } from "../lib/settings/clean_text.ts";
import { fileVariableOf } from "../lib/settings/setting_files.ts";
import { type Line, Refused } from "./command.ts";
import { unchecked } from "./env_sources.ts";

type Env = Line["env"];

const DEFAULT_URL = "http://127.0.0.1:8000";
/** What people guess for the two names, such as `PYLOTA_API_KEY` and `PYLOTA_BASE_URL`. */
const GUESSED_WORDS = /_(API|BASE|SERVER|WEBHOOKS)_?(?=URL|KEY)/;

export interface Connection {
  origin: string;
  /** The URL without a closing slash. */
  prefix: string;
  key: string;
  /** Says which part of the URL is not sent. */
  warning: string | null;
}

/** Reads no file. */
const isSet = (env: Env, name: string): boolean =>
  Boolean(unchecked(env)[fileVariableOf(name)] || unchecked(env)[name]);

const refused = (problem: string, fix: string): Refused =>
  new Refused("client_settings", `Cannot call the service: ${problem}.`, fix);

/** @throws Refused when the key is missing, the URL is invalid, or a variable that is not read names another service */
export function connectionOf(env: Env): Connection {
  const url = urlIn(env), prefix = baseOf(url)!, key = valueOf(env, "PYLOTA_KEY");
  if (key === "") {
    const guessed = similarVariable(env, "PYLOTA_KEY");
    throw refused(
      "PYLOTA_KEY is not set",
      guessed === undefined
        ? "Set it to an API key, such as one from pylota-webhooks keys create."
        : `${guessed} is not read; did you mean PYLOTA_KEY?`,
    );
  }
  const other = similarVariable(env, "PYLOTA_URL");
  if (other !== undefined && baseOf(env[other]?.trim()) !== prefix) {
    throw new Refused(
      "conflicting_targets",
      `Cannot choose the service: PYLOTA_KEY belongs to PYLOTA_URL, but ${other} names another service.`,
      `${other} is not read; did you mean PYLOTA_URL?`,
    );
  }
  return { origin: new URL(url).origin, prefix, key, warning: ignoredLogin("PYLOTA_URL", url) };
}

function valueOf(env: Env, name: string): string {
  const value = env[name] ?? "", artifact = artifactIn(value);
  if (artifact !== null) throw refused(`${name} ${artifact}`, "Then run this again.");
  return value;
}

/** As in `listen`, the URL may end in `/v1` or be a page of the console. */
function urlIn(env: Env): string {
  const url = URL.parse(valueOf(env, "PYLOTA_URL") || DEFAULT_URL);
  if (url !== null && /^https?:$/.test(url.protocol)) return url.href.replace(/\/$/, "");
  throw refused("PYLOTA_URL is not an http or https URL", `Correct it, or unset it for ${DEFAULT_URL}.`);
}

/** Applications have `PYLOTA_*` variables of their own, so a similar name matters only while `name` is not set. */
function similarVariable(env: Env, name: string): string | undefined {
  if (isSet(env, name)) return undefined;
  return Object.keys(unchecked(env)).find((other) =>
    unchecked(env)[other] &&
    (other.toUpperCase().replace(GUESSED_WORDS, "_") === name || misspells(other, [name]))
  );
}
