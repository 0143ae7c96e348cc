/** The doctor's storage figure includes events that no instance has added up yet. */
import assert from "node:assert/strict";
import { checkQuotas } from "../../../actors/doctor/storage.ts";
import { currentTotal } from "../../../lib/store/events/usage.ts";
import { byteSize } from "../../../lib/text/text.ts";
import { world } from "../../support/world.ts";

Deno.test("doctor: events count towards a quota right after a crash", () =>
  world(async (w) => {
    const tenant = await w.tenant();
    await w.append(tenant, Array.from({ length: 20 }, () => ({ data: { text: "x".repeat(1_000) } })));
    const { bytes } = (await w.done(w.first.system.storage.usageOf([tenant])))[0]!;
    w.first.crash();
    assert.ok(bytes > 20_000);
    assert.match(
      JSON.stringify(await checkQuotas(w.store, null)),
      new RegExp(`tenant stores ${byteSize(bytes)}`),
    );
    assert.match(JSON.stringify(await checkQuotas(w.store, 20_000)), /nearly full/);
    assert.equal((await currentTotal(w.store, tenant.id, null, 0)).complete, false);
  }));
