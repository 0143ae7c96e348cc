/**
 * Two fields have an old and a new name: `filterTypes` and `eventTypes`, `rateLimit` and `throttleRate`. Responses
 * have both, so a client that reads an endpoint, changes one name and sends all back gives two values. The one that
 * differs from the endpoint's is meant. Pure.
 */
import { invalidRequest } from "../../../lib/errors.ts";
import type { EndpointFields } from "./input.ts";
import type { EndpointOut } from "./show.ts";

type Value = number | string[] | null;

/** Lists are sets, and an empty one is null. */
export function isSame(a: Value, b: Value): boolean {
  if (typeof a === "number" || typeof b === "number") return a === b;
  const first = new Set(a), second = new Set(b);
  return first.size === second.size && first.isSubsetOf(second);
}

const OLD_NAME = { eventTypes: "filterTypes", throttleRate: "rateLimit" } as const;

/**
 * The value that is meant. Undefined: neither name is given.
 * @param shown the endpoint now, or null for a new one
 * @param replaces whether the request replaces the endpoint. Clients then also write null for what they leave out.
 * @throws ApiError 400 when two values are given, and it is not clear which is the change
 */
export function aliased<Name extends keyof typeof OLD_NAME>(
  name: Name,
  body: EndpointFields,
  shown: EndpointOut | null,
  replaces: boolean,
): EndpointFields[Name] {
  const value = body[name], other = body[OLD_NAME[name]] as EndpointFields[Name];
  if (value === undefined) return other;
  if (other === undefined || isSame(value, other)) return value;
  const wasRead = Boolean(body.updatedAt ?? body.version);
  if ((value === null || other === null) && (shown === null || replaces && !wasRead)) return value ?? other;
  // After another change, the value that the client read may differ from the endpoint's, too.
  const isStale = typeof body.updatedAt === "string" && shown !== null &&
    Date.parse(body.updatedAt) !== Date.parse(shown.updatedAt);
  if (shown !== null && !isStale) {
    if (isSame(value, shown[name])) return other;
    if (isSame(other, shown[name])) return value;
  }
  throw invalidRequest([{
    path: name,
    message: `differs from ${
      OLD_NAME[name]
    }, which is its older name: send one of them, or the same value in both`,
  }]);
}
