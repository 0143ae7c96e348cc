/**
 * Splits a connection URL into settings, by libpq's grammar:
 * `postgres://[user[:password]@][host][:port][,…][/dbname][?name=value[&…]]`. `URL` cannot: it knows one host, needs
 * one after a user, and reads `+` as a space.
 *
 * Unlike libpq it takes an unescaped `@` in a password and drops a `#fragment`. No message quotes a value, since
 * a password with an unescaped delimiter spills into the parts after it.
 */
import { Buffer } from "node:buffer";
import { AddressError } from "./errors.ts";
import type { Setting } from "./parameters.ts";

const SCHEME = /^postgres(ql)?:\/\//i;
const SECOND_URL = /(?<!=)postgres(ql)?:\/\//i;
const HOST_AND_PORT = /^(?:\[([^\]]+)\]|([^:[\]\s]*))(?::(\d*))?$/;
const PARAMETER_NAME = /^[\w.[\]-]{1,64}$/;
/** Their values may hold an `@` in a URL without a user. Elsewhere it is the end of a password that was cut. */
const MAY_HOLD_AT = /^(user|password|dbname|host|options|(fallback_)?application_name|ssl\w+)=/;
/** The one value with a raw `=`, which libpq refuses. It is for Neon, and can hide no parameter. */
const NEON_ENDPOINT = /^options=endpoint=[\w-]+$/;
const SECRET = /^(ssl)?password=/;
/** A URL up to a comma that belongs to it: among its hosts, or in a parameter that takes a list. */
const OPEN_LIST = /:\/\/[^/?]*$|[?&](host|hostaddr|port|require_auth|options|(ssl)?password)=[^&]*$/;

export const isPostgresUrl = (text: string): boolean => SCHEME.test(text);

/** What some providers' consoles offer to copy: `psql 'postgres://…'`. A shell leaves only the first word. */
export const isPsqlCommand = (text: string): boolean => /^[\s"']*(PG\w+=\S*\s+)*psql(\s|$)/.test(text);

/** The URLs of a comma list such as `PM_OUTBOX`. A URL may have commas of its own. */
export function splitUrls(list: string): string[] {
  const urls: string[] = [];
  for (const piece of list.split(",")) {
    const continues = OPEN_LIST.test(urls.at(-1) ?? "") && !/^\s*([a-z][\w+:]*:\/\/|$)/i.test(piece);
    urls.push(continues ? `${urls.pop()},${piece}` : piece);
  }
  return urls.map((url) => url.trim());
}

/** In the URL's order, so that a later one overrides an earlier one. @throws AddressError */
export function settingsOf(url: string): Setting[] {
  if (!isPostgresUrl(url)) throw otherFormat(url);
  const text = url.replace(SCHEME, "").replace(/[\t\r\n]/g, "").trimEnd();
  if (SECOND_URL.test(text)) {
    throw new AddressError(
      "has a second URL in it. Only PM_OUTBOX takes several: separate its URLs with a comma",
    );
  }
  const at = endOfCredentials(text);
  const [, hosts = "", path = "", query = "", fragment = ""] = /^([^/?#]*)(?:\/([^?#]*))?(?:\?(.*)|(#.*))?/s
    .exec(
      text.slice(at + 1),
    )!;
  // A "/" in a password ends the credentials early, and their "@" lands in the path or the fragment.
  if (at < 0 ? /^[^?]*(#.*)?@/.test(text) : /@.*[/:]/.test(path)) throw malformed();
  if ([hosts, path, fragment].some((part) => part.includes("="))) throw strayEquals();
  const [user = "", password = ""] = splitAt(text.slice(0, Math.max(at, 0)), ":");
  const places = hosts.split(",").map((place) => HOST_AND_PORT.exec(place));
  if (places.includes(null)) throw malformed();
  const ports = places.map((place) => place![3] ?? "");
  const settings: [string, string][] = [
    ["user", user],
    ["password", password],
    ["host", places.map((place) => place![1] ?? place![2]).join(",")],
    ["port", ports.some((port) => port !== "") ? ports.join(",") : ""],
    ["dbname", path],
    ...parametersOf(query, at >= 0),
  ];
  return settings.map(([name, value]) => [name, decode(value)]);
}

/** The index of the `@` after the user and the password, or -1. */
function endOfCredentials(text: string): number {
  const [head = ""] = text.split("/", 1), first = head.indexOf("@");
  const isInQuery = /^[^:@]*(:\d+)?\?\w+=/.test(head.slice(0, Math.max(first, 0)));
  if (first < 0 || isInQuery) return -1;
  return first + head.slice(first).split(/[?#]/, 1)[0]!.lastIndexOf("@");
}

function* parametersOf(query: string, hasCredentials: boolean): Generator<[string, string]> {
  const parameters = query.split("&");
  for (const [i, whole] of parameters.entries()) {
    const [pair = "", fragment] = SECRET.test(whole) ? [whole] : splitAt(whole, "#");
    if (!hasCredentials && whole.includes("@") && !MAY_HOLD_AT.test(whole)) throw malformed();
    if (pair !== "") {
      const [encodedName = "", value] = splitAt(pair, "="), name = decode(encodedName).toString();
      if (!PARAMETER_NAME.test(name)) throw /[?;,\s]/.test(name) ? strayEquals() : malformed();
      if (value?.includes("=") && !NEON_ENDPOINT.test(pair)) throw strayEquals();
      if (value === undefined && name !== "pgbouncer") {
        throw new AddressError('has a parameter without "=". An "&" in a value is written as %26');
      }
      yield [name, value ?? ""];
    }
    if (fragment === undefined) continue;
    if ([fragment, ...parameters.slice(i + 1)].some((lost) => lost.includes("="))) throw strayEquals();
    return;
  }
}

/** In `?schema=public?sslmode=require` the `sslmode` would be lost, and the connection would go without TLS. */
const strayEquals = (): AddressError =>
  new AddressError(
    'has a parameter after a wrong separator, or an "=" in a value. Write one "?" before the first, and separate ' +
      'parameters with &. In a value, write "=" as %3D and "#" as %23',
  );

function splitAt(text: string, separator: string): string[] {
  const at = text.indexOf(separator);
  return at < 0 ? [text] : [text.slice(0, at), text.slice(at + 1)];
}

function decode(text: string): Buffer {
  if (/%(?![0-9a-f]{2})|%00|\0/i.test(text)) throw malformed();
  const parts = text.split(/%([0-9a-f]{2})/i);
  return Buffer.concat(parts.map((part, i) => Buffer.from(part, i % 2 === 1 ? "hex" : "utf8")));
}

const EXAMPLE = "must be a URL such as postgres://user:password@db.example.com:5432/database";

const malformed = (): AddressError =>
  new AddressError(`${EXAMPLE}. Special characters of the password are percent-encoded.`);

function otherFormat(text: string): AddressError {
  if (/^jdbc:postgres/i.test(text)) return new AddressError(`${EXAMPLE}. Remove "jdbc:" from its start.`);
  if (isPsqlCommand(text)) return new AddressError(`${EXAMPLE}. Remove "psql" and the quotes.`);
  const driver = /^postgres(?:ql)?(\+\w+):\/\//i.exec(text)?.[1];
  if (driver !== undefined) return new AddressError(`${EXAMPLE}. Remove the driver's name, "${driver}".`);
  if (/^\s*[a-z_ ]+=/i.test(text)) {
    return new AddressError(`${EXAMPLE}, not a list of keywords such as "host=… dbname=…".`);
  }
  if (/^[\s"']+postgres/i.test(text)) {
    return new AddressError(`${EXAMPLE}. Remove the quotes or spaces around it.`);
  }
  return malformed();
}
