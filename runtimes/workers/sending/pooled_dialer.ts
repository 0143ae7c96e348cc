/**
 * The engine's `Dialer`. An object may wait for six responses, and the platform queues a seventh request while its
 * deadline runs. So the engine makes a few requests itself, and hands all further ones to senders.
 */
import { failure } from "../../../lib/http/dial_result.ts";
import { spelledHeaders } from "../../../lib/http/request_head.ts";
import { withoutIdentities } from "../../../lib/http/without_identities.ts";
import type { Dialer } from "../../../lib/runtime/ports.ts";
import { MAX_OPEN_REQUESTS } from "../platform.ts";
import { type HopLimitDeps, withinHopLimit } from "./hop_limit.ts";
import { localDialer } from "./post.ts";
import { Senders, type SendersDeps } from "./senders.ts";

/** Two connections stay free for the engine's other calls, such as SMTP. */
export const OWN_REQUESTS = MAX_OPEN_REQUESTS - 2;

export function pooledDialer(d: SendersDeps & HopLimitDeps & { fetch: typeof fetch }): Dialer {
  const own = localDialer(d.fetch, d.timers), senders = new Senders(d);
  let ownOpen = 0, isClosed = false;
  return withoutIdentities("it runs on Cloudflare Workers", {
    resolvesNames: true,
    dial: withinHopLimit(d, async (request) => {
      if (isClosed) return failure("connect", "shutdown");
      if (ownOpen < OWN_REQUESTS) {
        ownOpen++;
        return await own.dial(request).finally(() => ownOpen--);
      }
      const { url, method, body, timeoutMs, inspect, keepsSuccess, maxBodyBytes } = request,
        headers = spelledHeaders(request);
      return await senders.send({
        url: url.href,
        method,
        headers,
        body,
        timeoutMs,
        inspect,
        keepsSuccess,
        maxBodyBytes,
      });
    }),
    close() {
      isClosed = true;
      senders.close();
      return own.close();
    },
  });
}
