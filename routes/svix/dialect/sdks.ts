/**
 * Adapts responses to the SDK that a request's User-Agent names, such as `svix-libs/1.44.0/go`. No single response
 * suits all of Svix's SDKs: some throw on a field or a body that others require. Pure.
 */
import type { HeaderReader } from "../../../lib/listen/plain_messages.ts";

export interface Sdk {
  language: string;
  major: number;
  minor: number;
}

/** Null for any other client. */
export function sdkOf(headers: HeaderReader): Sdk | null {
  const match = /\bsvix-libs\/(\d{1,4})\.(\d{1,4})\.[\w.+-]{1,40}\/([a-z]+)/.exec(
    headers.get("user-agent") ?? "",
  );
  return match && { language: match[3]!, major: Number(match[1]), minor: Number(match[2]) };
}

/** From 2.7 on, SDKs require the new secret. Earlier ones for Java, Kotlin and C# throw on any success but 204. */
export const readsRotatedSecret = (sdk: Sdk | null): boolean =>
  sdk !== null && (sdk.major > 2 || sdk.major === 2 && sdk.minor >= 7);

const refusesUnknownFields = ({ language, major, minor }: Sdk): boolean =>
  major === 1 && minor >= 39 && (language === "go" && minor <= 56 || language === "java" && minor <= 59);

/** What those versions do not know: in any response, and in the responses of a path with this ending. */
const NEWER_FIELDS = [
  "throttleRate",
  "eventTypes",
  "featureFlags",
  "statusText",
  "canceled",
  "warnings",
  "otherSettings",
];
const NEWER_FIELDS_AT: readonly [ending: RegExp, field: string][] = [
  [/\/msg\/\{\w+\}\/endpoint$/, "metadata"],
  [/\/(recover|background-task\/\{\w+\})$/, "updatedAt"],
];

const usesJavaUri = (sdk: Sdk | null): boolean => sdk?.language === "java" || sdk?.language === "kotlin";

/** A normalised URL as the SDK can read it. `java.net.URI` refuses characters that the URL standard leaves unescaped. */
export function urlFor(sdk: Sdk | null, url: string): string {
  if (!usesJavaUri(sdk)) return url;
  return url.replace(/["<>\\^`{|}]|%(?![\da-f]{2})/gi, encodeURIComponent).replace(
    /^(\w+:\/\/[^/]*)([^?#]*)/,
    (_, origin: string, path: string) => origin + path.replace(/[[\]]/g, encodeURIComponent),
  );
}

/** The body of a response as the SDK can read it. Payloads, schemas, metadata and headers stay as they are. */
export function bodyFor(sdk: Sdk, path: string, body: unknown): unknown {
  const unknown = refusesUnknownFields(sdk)
    ? [...NEWER_FIELDS, ...NEWER_FIELDS_AT.filter(([ending]) => ending.test(path)).map(([, field]) => field)]
    : [];
  const adapt = (value: unknown): unknown => {
    if (Array.isArray(value)) return value.map(adapt);
    if (typeof value !== "object" || value === null) return value;
    const fields = Object.fromEntries(Object.entries(value).filter(([name]) => !unknown.includes(name)));
    for (const name of ["data", "to_modify"]) if (name in fields) fields[name] = adapt(fields[name]);
    if (typeof fields.url === "string") fields.url = urlFor(sdk, fields.url);
    return fields;
  };
  return unknown.length > 0 || usesJavaUri(sdk) ? adapt(body) : body;
}
