/** Who may give an endpoint `Host` and `X-Forwarded-Proto`. A private receiver takes them for its proxy's word. */
import { isDeepStrictEqual } from "node:util";
import { type FieldError, invalidRequest } from "../../../../lib/errors.ts";
import { isRouting } from "../../../../lib/http/denied_headers.ts";
import { RESERVED_FAULT, spelledName } from "../../../../lib/http/endpoint_headers.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import type { Commit } from "../settings/setting.ts";
import { mayUseInternalTargets } from "../settings/url.ts";
import { openHeaders } from "./header_changes.ts";

const HOST = /^(\[[\da-f:.]+\]|[\w.-]{1,253})(:\d{1,5})?$/i;
const WHO =
  "Only a platform key can set Host and X-Forwarded-Proto, through /v1 or the console, and only if " +
  "the URL is a webhook at an internal target.";

function valueFault(name: string, value: string): string | null {
  if (name === "host") return HOST.test(value) ? null : "must be one host name, with or without a port";
  return value === "https" || value === "http" ? null : "must be https or http";
}

/**
 * Whoever may edit the endpoint may keep these headers as they are, or remove them all. A new URL counts as a change,
 * because it would take them to a path that the operator did not choose.
 * @throws ApiError 400, 409 while a release that would not send them may be running (U1)
 */
export async function checkRoutingHeaders(row: EndpointRow, commit: Commit): Promise<void> {
  const { d, old, by } = commit;
  if (!row.routing_headers) return;
  const routingOf = async (one?: EndpointRow): Promise<[name: string, value: string][]> =>
    Object.entries(one?.routing_headers && await openHeaders(d.sealer, one) || {})
      .filter(([name]) => isRouting(name));
  const headers = await routingOf(row), isKept = isDeepStrictEqual(headers, await routingOf(old));
  if (isKept && row.url === old?.url) return;
  const isAllowed = by?.level === "platform" && !by.passesOnInput && !row.destination &&
    d.guard.isInternalTarget?.(row.url) && await mayUseInternalTargets(commit);
  if (!isAllowed && isKept) {
    const message = "cannot change while the endpoint has the header Host or X-Forwarded-Proto";
    throw invalidRequest([{ path: "url", message }], `Remove those headers, or keep the URL. ${WHO}`);
  }
  const errors = headers.flatMap(([name, value]): FieldError[] => {
    const message = isAllowed ? valueFault(name, value) : RESERVED_FAULT;
    return message === null ? [] : [{ path: `headers.${spelledName(row, name)}`, message }];
  });
  if (errors.length > 0) throw invalidRequest(errors, isAllowed ? undefined : WHO);
}
