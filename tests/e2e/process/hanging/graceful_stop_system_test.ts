/** SIGTERM ends the service with code 0 by its deadline, whoever dawdles, and what was taken is not lost. */
import assert from "node:assert/strict";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../support/process.ts";
import { eventually, within } from "../../../support/within.ts";
import { type Receiver, startReceiver } from "../support/receiver.ts";
import { allAttemptsOf } from "../../../support/rows.ts";

/** A tenant whose endpoint is at the receiver, and an event on its way there. */
async function sendEvent(port: string, receiver: Receiver) {
  const call = makeApi(port, FIRST_KEY), tenant = await makeTenant(call, "acme");
  receiver.secrets.set("/a", (await makeEndpoint(call, tenant, receiver.url("/a"))).secret);
  const path = `/v1/tenants/${tenant}/owners/o/events`;
  const { event } = await expecting(201, call("POST", path, { type: TYPE, data: { n: "1" } }));
  return { path, event };
}

/** Reads until the other side has closed the connection. */
async function closed(conn: Deno.TcpConn): Promise<void> {
  while (await conn.read(new Uint8Array(4_096)).catch(() => null) !== null);
}

/** A connection that has sent `text` and waits. */
async function connection(port: string, text: string): Promise<Deno.TcpConn> {
  const conn = await Deno.connect({ hostname: "127.0.0.1", port: Number(port) });
  await conn.write(new TextEncoder().encode(text));
  return conn;
}

Deno.test("graceful stop: an idle connection holds nothing up", async () => {
  const asked = Promise.withResolvers<void>(), answer = Promise.withResolvers<number>();
  await using receiver = startReceiver(() => (asked.resolve(), answer.promise));
  using _answered = { [Symbol.dispose]: () => answer.resolve(500) };
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  await using service = await startService(place.env);
  const port = place.env.PM_PORT!;
  await sendEvent(port, receiver);
  await within("the receiver is asked", asked.promise);
  using silent = await connection(port, "");
  using idle = await connection(port, "GET /health HTTP/1.1\r\nHost: a\r\n\r\n");
  await within("the answer", idle.read(new Uint8Array(4_096)));
  // A connection that holds the stop up is cut only after the deliveries have ended. Here the attempt would time out.
  service.child.kill("SIGTERM");
  await within("both are closed", Promise.all([closed(silent), closed(idle)]));
  answer.resolve(204);
  assert.equal((await service.done()).code, 0, service.output);
  using kv = await Deno.openKv(place.env.PM_STORE);
  assert.deepEqual((await allAttemptsOf(kv)).map(({ value }) => value.status), ["succeeded"]);
});

Deno.test("graceful stop: signals that come again change nothing, up to the very end", async () => {
  await using place = await makePlace();
  await using service = await startService(place.env);
  // A terminal sends one to each process, and `deno task` hands its own on.
  const again = setInterval(() => {
    try {
      service.child.kill("SIGTERM");
    } catch {
      // it has ended
    }
  }, 1);
  try {
    assert.equal((await service.end("SIGTERM")).code, 0, service.output);
  } finally {
    clearInterval(again);
  }
});

Deno.test("graceful stop: a body half sent and a receiver that never answers are given up in time", async () => {
  const hanging = Promise.withResolvers<number>();
  let asked = false, answers = false;
  await using receiver = startReceiver(() => (asked = true, answers ? 204 : hanging.promise));
  using _answered = { [Symbol.dispose]: () => hanging.resolve(500) }; // else a failure here would hang the receiver's end
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target, PM_RETRY_SCALE: "0.01" });
  const port = place.env.PM_PORT!;
  await using service = await startService({ ...place.env, PM_LOG: "info" });
  const { path, event } = await sendEvent(port, receiver);
  await eventually("the receiver is asked", () => asked);
  using _half = await connection(
    port,
    `POST ${path} HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer ${FIRST_KEY}\r\n` +
      `Content-Type: application/json\r\nContent-Length: 100\r\n\r\n{"type":`,
  );
  const { code, stdout } = await service.end("SIGTERM");
  assert.equal(code, 0, service.output);
  assert.match(stdout, /"event":"stopped"/, "a stop that overruns its deadline is cut off without this line");
  answers = true;
  hanging.resolve(500);
  await using _second = await startService(place.env);
  await eventually(
    `${event.id} arrives after the next start`,
    () => receiver.accepted("/a").some(({ id }) => id === event.id),
  );
});
