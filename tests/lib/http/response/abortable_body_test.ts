/** A body that stalls ends at its deadline, also after a garbage collection. */
import assert from "node:assert/strict";
import { Session } from "node:inspector/promises";
import { openApi } from "../../../../cli/api.ts";
import { BODY_READ_MS } from "../../../../lib/http/dial_result.ts";
import { makeFetchDialer } from "../../../../lib/http/dialer_fetch.ts";
import { boundedFetch, PROVIDER_DEADLINE_MS } from "../../../../lib/oidc/bounded_fetch.ts";
import { FIRST_KEY } from "../../../e2e/process/support/process.ts";
import { turn, within } from "../../../support/within.ts";
import { ManualTimers, receiver, request } from "../support.ts";
import { lineWith } from "../../../support/command_line.ts";

/** `--expose-gc` would change the whole process, which other tests share. */
async function collectGarbage() {
  const session = new Session();
  session.connect();
  await within("the garbage is collected", session.post("HeapProfiler.collectGarbage"));
  session.disconnect();
}

/** @param read starts a request with these ports, and settles when the body has ended */
async function afterDeadline(deadlineMs, read) {
  await using rx = await receiver((socket) => socket.write("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"));
  const timers = new ManualTimers(), head = Promise.withResolvers();
  const ports = { timers, fetch: (url, init) => fetch(url, init).finally(head.resolve) };
  const result = read(ports, new URL(`http://127.0.0.1:${rx.port}/`));
  await within("the head arrives", head.promise);
  await turn();
  await collectGarbage();
  timers.advance(deadlineMs);
  const ended = await within("the read ends", result);
  await rx.closed(1);
  return ended;
}

Deno.test("fetch transport: a stalled body loses its connection after a garbage collection too", async () => {
  const body = await afterDeadline(BODY_READ_MS, async (ports, url) => {
    const dialer = makeFetchDialer({ ...ports, permits: () => true });
    return (await dialer.dial(request(Number(url.port), { url }))).body;
  });
  assert.deepEqual(body, new Uint8Array());
});

Deno.test("sso: a provider's stalled body meets the deadline after a garbage collection too", async () => {
  await assert.rejects(
    afterDeadline(PROVIDER_DEADLINE_MS, (ports, url) => boundedFetch(ports, url.href, {})),
    /did not respond within 10 seconds/,
  );
});

Deno.test("export: a stalled download meets the deadline after a garbage collection too", async () => {
  const responses = ["Content-Length: 2\r\n\r\n{}", "Content-Length: 9\r\n\r\nid"]; // to /health, and to the export
  await using rx = await receiver((socket) =>
    socket.write(`HTTP/1.1 200 OK\r\nRequest-Id: req_1\r\nConnection: close\r\n${responses.shift()}`)
  );
  const env = { PYLOTA_URL: `http://127.0.0.1:${rx.port}`, PYLOTA_KEY: FIRST_KEY };
  const parts = openApi(lineWith(env, assert.fail)).download("/export", {});
  // This file has an isolate of its own, so no other test sees the replacement.
  const deadline = new AbortController(), { timeout } = AbortSignal;
  AbortSignal.timeout = () => deadline.signal;
  await within("the first bytes arrive", parts.next()).finally(() => AbortSignal.timeout = timeout);
  await turn();
  await collectGarbage();
  deadline.abort(new DOMException("The deadline has passed.", "TimeoutError"));
  await assert.rejects(within("the download ends", parts.next()), { code: "export_incomplete" });
});
