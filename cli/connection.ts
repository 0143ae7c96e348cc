/**
 * Finds the service's URL and API key in the environment. Both come from one pair of variables, so a key never goes
 * to the other pair's URL. The former pair wins, if both name the same service.
 */
import { baseOf, ignoredLogin } from "../clients/cli/settings.js";
import { misspells } from "../lib/text/nearest.ts";
import { artifactIn } from "../lib/settings/clean_text.ts";
import { fileVariableOf } from "../lib/settings/setting_files.ts";
import { type Line, Refused } from "./command.ts";
import { unchecked } from "./env_sources.ts";
import {
  FORMER_SERVICE_VARIABLES as FORMER,
  SERVICE_VARIABLES as CURRENT,
  type ServiceVariables,
} from "./names.ts";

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

const writtenIn = (env: Env, name: string): string | undefined =>
  unchecked(env)[fileVariableOf(name)] || unchecked(env)[name];

/** Reads no file, so the files of the unused pair need not exist. */
const isSet = (env: Env, name: string): boolean => Boolean(writtenIn(env, name));

const refused = (problem: string, fix: string): Refused =>
  new Refused("client_settings", `Cannot call the service: ${problem}.`, fix);

/** The pair that counts, and that messages name. */
export const serviceVariables = (env: Env): ServiceVariables =>
  isSet(env, FORMER.key) || (isSet(env, FORMER.url) && !isSet(env, CURRENT.key)) ? FORMER : CURRENT;

/** @throws Refused when the key is missing, the URL is invalid, or a variable that is not read names another service */
export function connectionOf(env: Env): Connection {
  const names = serviceVariables(env), prefix = urlIn(env, names.url), key = valueOf(env, names.key);
  if (key === "") {
    const guessed = similarVariable(env, names.key);
    throw refused(
      `${names.key} is not set`,
      guessed === undefined
        ? "Set it to an API key, such as one from pylota-webhooks keys create."
        : `${guessed} is not read; did you mean ${names.key}?`,
    );
  }
  const other = otherUrlVariables(env, names.url).find((name) =>
    baseOf(env[name]?.trim()) !== baseOf(prefix)
  );
  if (other !== undefined) {
    const isGuessed = other !== FORMER.url && other !== CURRENT.url;
    throw new Refused(
      "conflicting_targets",
      `Cannot choose the service: ${names.key} belongs to ${names.url}, but ${other} names another service.`,
      isGuessed
        ? `${other} is not read; did you mean ${names.url}?`
        : `Set ${names.url} to the service of this key, and unset ${other}.`,
    );
  }
  const { origin } = new URL(prefix);
  // As in `listen`, the URL may end in `/v1` or be a page of the console. The former variable is used as written.
  return names === CURRENT
    ? { origin, prefix: baseOf(prefix)!, key, warning: ignoredLogin(names.url, prefix) }
    : { origin, prefix, key, warning: null };
}

/** The variables beside `used` with which the user may have meant to name the service. */
function otherUrlVariables(env: Env, used: string): string[] {
  const other = used === CURRENT.url ? FORMER.url : CURRENT.url, guessed = similarVariable(env, used);
  return [...isSet(env, other) ? [other] : [], ...guessed === undefined ? [] : [guessed]];
}

function valueOf(env: Env, name: string): string {
  const value = env[name] ?? "", artifact = artifactIn(value);
  if (artifact !== null) throw refused(`${name} ${artifact}`, "Then run this again.");
  return value;
}

function urlIn(env: Env, name: string): string {
  const url = URL.parse(valueOf(env, name) || DEFAULT_URL);
  if (url !== null && /^https?:$/.test(url.protocol)) return url.href.replace(/\/$/, "");
  throw refused(`${name} is not an http or https URL`, `Correct it, or unset it for ${DEFAULT_URL}.`);
}

/** Applications have `PYLOTA_*` variables of their own, so a similar name matters only while `name` is not set. */
function similarVariable(env: Env, name: string): string | undefined {
  if (isSet(env, name)) return undefined;
  return Object.keys(unchecked(env)).find((other) =>
    unchecked(env)[other] &&
    (other.toUpperCase().replace(GUESSED_WORDS, "_") === name || misspells(other, [name]))
  );
}
