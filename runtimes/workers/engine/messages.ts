/** Requests as the platform hands them over, and responses as it takes them. */
import { ApiError } from "../../../lib/errors.ts";
import { type Client, clientBehind, isProxy, type Proxies } from "../../../lib/listen/client.ts";
import { realIds } from "../../../lib/runtime/ports.ts";
import { errorAnswer } from "../../../routes/server/errors.ts";
import { JSON_HEADERS } from "../../../routes/server/stages/render.ts";

/** `[::1]:4711`, `127.0.0.1:4711` */
const PEER = /^\[?(.*?)\]?:\d+$/;

/** Cloudflare sets `CF-Connecting-IP`. A local workerd lets anybody send it, and names its peer in `cf`. */
export function clientOf(request: Request & { cf?: { clientIp?: string } }, proxies: Proxies): Client {
  const { headers } = request, peer = request.cf?.clientIp;
  const address = peer === undefined ? headers.get("cf-connecting-ip") ?? "" : PEER.exec(peer)?.[1] ?? peer;
  const secure = request.url.startsWith("https:");
  if (!isProxy(address, proxies)) return { address, secure };
  const client = clientBehind(address, (name) => headers.get(name) ?? "", proxies);
  return { ...client, secure: secure || client.secure };
}

/** The platform would compress a body with `Content-Encoding` once more. */
export function forPlatform(response: Response): Response {
  const { status, headers } = response;
  if (!headers.has("content-encoding")) return response;
  return new Response(response.body, { status, headers, encodeBody: "manual" } as ResponseInit);
}

/** An error in the API's form, for a request that no route saw to its end. */
export function refusal(error: ApiError): Response {
  const id = realIds().next("request"), { status, headers, body } = errorAnswer(error, id);
  return new Response(body, { status, headers: { ...JSON_HEADERS, ...headers, "request-id": id } });
}

export const unavailable = (message: string, fix: string): Response =>
  refusal(new ApiError("unavailable", message, fix, undefined, { "retry-after": "5" }));
