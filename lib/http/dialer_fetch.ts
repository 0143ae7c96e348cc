/**
 * The fallback `Dialer` (`PM_HTTP_TRANSPORT=fetch`) for platforms that refuse raw sockets. The same results, with three
 * weaknesses that `docs/reference/security.md` admits: the platform resolves the name again, so the socket is not pinned to the judged
 * address (D3 holds only as far as DNS does not change in between), the platform decides whether a POST is repeated, and
 * the head of an answer is read by the platform, which sets no limit to interim answers (L1 holds for bodies alone) and
 * rejects most untidy responses.
 */
import {
  BODY_READ_MS,
  failure,
  headersToKeep,
  MAX_ANSWER_READS,
  MAX_DRAINING_PER_ADDRESS,
  MAX_RESPONSE_BYTES,
} from "./dial_result.ts";
import { fromFetchError } from "./fetch_failure.ts";
import { spelledHeaders } from "./request_head.ts";
import { USES_FETCH, withoutIdentities } from "./without_identities.ts";
import { Shares } from "../runtime/fair/shares.ts";
import type { Dialer, DialRequest, DialResult, Timers } from "../runtime/ports.ts";
import { abortableBody } from "./response/abortable_body.ts";

export interface FetchDialerOptions {
  fetch: typeof globalThis.fetch;
  timers: Timers;
  permits: (url: URL, address: string) => boolean;
  /** What an error of `fetch` means. Default: as on Deno and Node. */
  fromError?: (error: unknown) => DialResult;
  /** False: `fetch` adds no `Accept-Encoding` of its own. */
  inflates?: boolean;
}

export function makeFetchDialer(options: FetchDialerOptions): Dialer {
  const { timers, fromError = fromFetchError } = options;
  const open = new Set<AbortController>();
  const drains = new Shares(MAX_DRAINING_PER_ADDRESS);
  let closed = false;
  return withoutIdentities(USES_FETCH, {
    async dial(request) {
      if (closed) return failure("connect", "shutdown");
      if (request.timeoutMs <= 0) return failure("timeout", "deadline");
      if (!options.permits(request.url, request.address)) return failure("ssrf_blocked", "ssrf_blocked");
      // The platform chooses the address and does not tell when it writes, so the first dial is the only one.
      if (request.mayWrite?.() === false) return failure("connect", "not_needed");
      const stop = new AbortController();
      open.add(stop);
      const deadlines = [timers.after(request.timeoutMs, () => stop.abort())];
      const over = () => {
        for (const deadline of deadlines) timers.cancel(deadline);
        open.delete(stop);
      };
      let response: Response;
      try {
        response = await post(request, options, stop.signal);
      } catch (error) {
        over();
        if (closed) return failure("connect", "shutdown");
        return stop.signal.aborted ? failure("timeout", "deadline") : fromError(error);
      }
      if (response.ok && request.maxBodyBytes !== undefined) {
        const body = await readCapped(abortableBody(response), request.maxBodyBytes).finally(over);
        const { status, headers } = response;
        return { kind: "response", status, retryAfter: null, body, headers: headersToKeep(headers) };
      }
      deadlines.push(timers.after(BODY_READ_MS, () => stop.abort()));
      const { status, ok } = response, endsAtHead = ok && !request.keepsSuccess;
      const drained = endsAtHead && drains.has(request.address);
      if (drained) drains.take(request.address, 1);
      else if (endsAtHead) stop.abort();
      const body = readCapped(abortableBody(response)).finally(() => {
        over();
        if (drained) drains.take(request.address, -1);
      });
      // The body of a 2xx is read beside. The text of any other answer is for people, and waited for.
      return {
        kind: "response",
        status,
        retryAfter: ok ? null : response.headers.get("retry-after"), // the platform builds `headers` at their first use
        body: endsAtHead ? body : await body,
        ...(!ok || request.inspect) && { headers: headersToKeep(response.headers) },
      };
    },
    asksBeforeWriting: true,
    close() {
      closed = true;
      for (const stop of open) stop.abort();
      return Promise.resolve();
    },
  });
}

const post = (request: DialRequest, { fetch, inflates = true }: FetchDialerOptions, signal: AbortSignal) =>
  fetch(request.url, {
    method: request.method ?? "POST",
    // Else the platform unpacks what comes.
    headers: inflates
      ? { ...spelledHeaders(request), "accept-encoding": "identity" }
      : spelledHeaders(request),
    body: request.body as Uint8Array<ArrayBuffer>,
    redirect: "manual",
    credentials: "omit",
    signal,
  });

/** At most `maxBytes`. The status is known: a body that breaks off, or lasts too long, changes nothing. Never rejects. */
async function readCapped(
  stream: ReadableStream<Uint8Array> | null,
  maxBytes = MAX_RESPONSE_BYTES,
): Promise<Uint8Array> {
  if (!stream) return new Uint8Array();
  const kept = new Uint8Array(maxBytes), maxReads = MAX_ANSWER_READS * maxBytes / MAX_RESPONSE_BYTES;
  let size = 0;
  const reader = stream.getReader();
  try {
    for (let reads = 0; size < kept.length && reads < maxReads; reads++) {
      const { done, value } = await reader.read();
      if (done) break;
      const part = value.subarray(0, kept.length - size);
      kept.set(part, size);
      size += part.length;
    }
  } catch {
    // What was read is what there is.
  }
  await reader.cancel().catch(() => {}); // of an errored stream: nothing left to cancel
  return kept.slice(0, size);
}
