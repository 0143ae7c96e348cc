/** What one test must not do to the next one that shares its service. A stub service fixes the order of arrival. */
import assert from "node:assert/strict";
import { startService } from "../../../clients/js/testing.js";
import { ROOT } from "../../docs/support/blocks.ts";
import { needsToolchain, OLDEST_PYTHON, runTool } from "../../support/toolchains.ts";
import { PATIENCE_MS } from "../../support/within.ts";

/** It holds back all webhooks until the event `last`, and responds with the request's `Connection` header. */
const SLOW_SERVICE = `
  const held = [], print = (line) => console.log(JSON.stringify(line));
  const init = { headers: { "request-id": "req_1" } };
  const onListen = ({ port }) => print({ event: "ready", url: "http://127.0.0.1:" + port, key: "k" });
  Deno.serve({ hostname: "127.0.0.1", port: 0, onListen }, async (request) => {
    if (request.method === "GET") return Response.json({ data: [], next_cursor: null }, init);
    const { type, data } = await request.json();
    held.push({ id: type, type, data, tenant_id: "a", occurred_at: new Date() });
    if (type === "last") for (const webhook of held) print({ event: "webhook", tenant: "a", webhook });
    return Response.json({ connection: request.headers.get("connection") }, init);
  });
  await Deno.stdin.read(new Uint8Array(1));
  Deno.exit();`;
const command = [Deno.execPath(), "eval", "--no-config", SLOW_SERVICE, "--"];

Deno.test("startService: clear drops webhooks in flight, also under a fake clock", async () => {
  await using service = await startService({ command });
  await service.hooks.send("a", "first", {});
  const { now } = Date;
  Date.now = () => 0;
  try {
    service.clear();
  } finally {
    Date.now = now;
  }
  await service.hooks.send("a", "last", {});
  await service.waitFor("last", { timeoutMs: PATIENCE_MS });
  assert.deepEqual(service.received.map(({ type }) => type), ["last"]);
  await assert.rejects(service.waitFor("first", { timeoutMs: 0 }), /repeated event_id/);
});

Deno.test("startService: its client reuses no connection, which would hang under fake timers", async () => {
  await using service = await startService({ command });
  assert.deepEqual(await service.hooks.send("a", "first", {}), { connection: "close" });
});

Deno.test(
  needsToolchain("start_service: clear drops webhooks in flight, also under a fake clock", "python"),
  async () => {
    const script = `
import sys, unittest.mock
from pylota.testing import start_service
with start_service(command=sys.argv[1:]) as service:
    service.hooks.send("a", "first", {})
    with unittest.mock.patch("time.time", return_value=0):
        service.clear()
    service.hooks.send("a", "last", {})
    service.wait_for("last", timeout=${PATIENCE_MS / 1000})
    assert [event["type"] for event in service.received] == ["last"], service.received
    with unittest.TestCase().assertRaisesRegex(AssertionError, "repeated event_id"):
        service.wait_for("first", timeout=0)`;
    const options = { cwd: ROOT, env: { PYTHONPATH: `${ROOT}clients/python` } };
    const { code, stderr } = await runTool(OLDEST_PYTHON, ["-c", script, ...command], options);
    assert.equal(code, 0, stderr);
  },
);
