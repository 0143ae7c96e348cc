/** C3, D4: a request that loses a reused connection is repeated at once, as an early attempt that the log shows. */
import assert from "node:assert/strict";
import { mayReuseConnection } from "../../../../actors/delivery/attempts/excused_attempts.ts";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { attempts, health } from "../../../support/rows.ts";
import { world } from "../../../support/world.ts";

const URL = "https://hooks.example.com/in";
const LOST = { kind: "failed", error: "connect", detail: "stale_connection", cause: "stale_connection" };

Deno.test("a lost connection uses no scheduled attempt, and does not count against the endpoint", () =>
  world(async (w) => {
    const tenant = await w.tenant(), { id } = await w.endpoint(tenant, URL, { retry_schedule: [] });
    w.net.at(URL, (_, nth) => nth === 1 ? LOST : 200);
    await w.append(tenant);
    await w.advance(SECOND_MS);
    const rows = (await attempts(w, id)).sort((a, b) => a.attempt - b.attempt);
    assert.deepEqual(rows.map(({ status, cause, early }) => [status, cause, early]), [
      ["failed", "stale_connection", true],
      ["succeeded", undefined, undefined],
    ]);
    assert.equal((await health(w, id)).last_failure_at, null);
  }));

Deno.test("C3: a retry gets a new connection where a lost one would need a repeat beyond the budget", () => {
  const retry = (backoff, more = {}) => mayReuseConnection({ attempt: 2, first: 1, backoff, ...more });
  assert.deepEqual([retry({ kind: "error" }), retry({ kind: "reset" }), retry({ stale: true })], [
    true,
    false,
    false,
  ]);
  assert.equal(retry({ kind: "error", early_failures: 3 }), false);
  assert.equal(retry({ kind: "error", early_failures: 2 }, { forward: 1 }), false);
});
