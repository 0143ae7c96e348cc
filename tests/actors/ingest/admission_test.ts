/** V1: a request that has ended holds no permits, wherever its work was at that moment. */
import assert from "node:assert/strict";
import type { Principal } from "../../../actors/accounts/model/principal.ts";
import { Admission } from "../../../actors/ingest/admission.ts";
import { MAX_BODY_BYTES } from "../../../lib/limits.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { limiterOf } from "../../../routes/app.ts";
import { withApi } from "../../routes/api/support.ts";

const PRINCIPAL: Principal = { id: "outbox", scope: { level: "platform" }, mayCreateTenants: true };

Deno.test(
  "V1: work that waits for permits, or asks for them, after its request has ended is stopped and holds none",
  withApi(async ({ services }) => {
    const limiter = limiterOf({ ...services, timers: realTimers });
    const admit = (): Admission => new Admission(limiter, PRINCIPAL, { events: 100, bytes: () => 0 });
    const holding = admit(), waiting = admit(), late = admit();
    await holding.arrived(MAX_BODY_BYTES);
    const waited = waiting.arrived(MAX_BODY_BYTES)!;
    assert.ok(limiter.semaphore.hasWaiters);
    for (const admission of [waiting, late, holding, holding]) admission.end();
    await assert.rejects(waited, { code: "unavailable" });
    await assert.rejects(late.arrived(MAX_BODY_BYTES)!, { code: "unavailable" });
    assert.equal(limiter.semaphore.taken, 0);
  }),
);
