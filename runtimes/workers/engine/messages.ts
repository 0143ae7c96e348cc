/** Requests as the platform hands them over, and responses as it takes them. */
import { ApiError, OperatorError } from "../../../lib/errors.ts";
import { type Client, clientBehind, isProxy, type Proxies } from "../../../lib/listen/client.ts";
import { type Log, makeLog } from "../../../lib/runtime/log.ts";
import { realIds, realNow } from "../../../lib/runtime/ports.ts";
import { errorAnswer, faultOf } from "../../../routes/server/errors.ts";
import { JSON_HEADERS } from "../../../routes/server/stages/render.ts";
import { isHopLimitError, MAX_HOPS } from "../platform.ts";

/** For faults outside a running service, whose settings may not be known. */
export const errorLog: Log = makeLog("error", realNow, (line) => console.log(line));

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

export const startRefused = (why: string): Response =>
  unavailable(why, "The service's operator must correct this.");

/** Logs why the Worker got no response from the engine, and tells the client. */
export function engineUnavailable(error: unknown): Response {
  if (error instanceof OperatorError) {
    console.error(error.message);
    return startRefused(error.message);
  }
  if (isHopLimitError(error)) {
    errorLog.error("engine_unavailable", { reason: "hop_limit" });
    return unavailable(
      `Cannot complete the request: its chain has reached Cloudflare's limit of ${MAX_HOPS} Workers and objects.`,
      "Send it again from an alarm or a queue, which starts a new chain. It was not applied.",
    );
  }
  const reason = (error as { overloaded?: boolean }).overloaded ? "overloaded" : "restarted";
  errorLog.error("engine_unavailable", { reason, ...faultOf(error) });
  return unavailable(
    "Cannot complete the request: the engine was restarted or is overloaded.",
    "Send it again with the same Idempotency-Key. It may have been applied.",
  );
}
