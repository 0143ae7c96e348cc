/** Turns a handler's reply into a response. */
import { stringify } from "../../../lib/json/json.ts";
import { STREAMED } from "../../../lib/listen/listen.ts";
import { keptAnswer } from "../kept.ts";
import type { Reply } from "../table.ts";
import type { Call } from "./receive.ts";
import type { AnyResponse } from "../../../lib/listen/plain_messages.ts";

export const JSON_TYPE = "application/json; charset=utf-8";
/** An answer depends on what the key reaches, so no cache on the way may keep it. */
export const JSON_HEADERS = {
  "content-type": JSON_TYPE,
  "cache-control": "no-store",
} as const;

export const bodyText = (reply: Reply<number>): string =>
  reply.body === undefined ? "" : stringify(reply.body);

export function render({ row, request, headers }: Call, reply: Reply<number>): AnyResponse {
  if (reply.kept !== undefined) return keptAnswer(reply.kept, request);
  const status = reply.status ?? row.status;
  const body = reply.bytes ?? reply.stream;
  if (body !== undefined) {
    const type = reply.contentType ?? JSON_TYPE;
    return new Response(body, {
      status,
      headers: {
        ...headers,
        ...JSON_HEADERS,
        "content-type": type,
        ...reply.stream && STREAMED,
        ...reply.headers,
      },
    });
  }
  if (reply.body === undefined) {
    return new Response(null, { status, headers: { ...headers, ...reply.headers } });
  }
  return { status, headers: Object.assign({}, headers, JSON_HEADERS, reply.headers), text: bodyText(reply) };
}
