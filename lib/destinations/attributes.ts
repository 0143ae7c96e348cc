/** A kind with a `destination` sends a webhook as a message, whose attributes are the webhook's headers. Pure. */
import { EVENT_TYPE_HEADER } from "../events/bare_body.ts";

/** These describe the HTTP request. */
const OF_TRANSPORT = new Set(["accept", "content-type", "user-agent"]);

/** @param type as the receiver is told it */
export const attributesOf = (
  headers: Record<string, string>,
  type: string,
): [name: string, value: string][] =>
  Object.entries({ ...headers, [EVENT_TYPE_HEADER]: type }).filter(([name]) => !OF_TRANSPORT.has(name));
