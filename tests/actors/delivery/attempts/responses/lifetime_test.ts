/** Sealing, key rotation, erasure and retention cover latest failures and successes, too. */
import assert from "node:assert/strict";
import { rotateMaster } from "../../../../../actors/accounts/secrets/rotate_master.ts";
import { makeExchanges } from "../../../../../actors/delivery/attempts/responses/exchange_store.ts";
import { aadOf, unseal } from "../../../../../actors/delivery/attempts/responses/sealing.ts";
import { retain } from "../../../../../actors/delivery/retention/retain.ts";
import { DAY_MS, MINUTE_MS } from "../../../../../lib/limits.ts";
import { realRandom } from "../../../../../lib/runtime/ports.ts";
import { makeSealer } from "../../../../../lib/runtime/seal.ts";
import { dump, mentioning } from "../../../accounts/deletion/support.ts";
import { attempts } from "../../../../support/rows.ts";
import { world } from "../../../../support/world.ts";
import { responsesOf, responseWith } from "./support.ts";

const [OLD_KEY, NEW_KEY] = [1, 2].map((byte) => new Uint8Array(32).fill(byte));

/** One event with a response within the budget, a latest failure and a success. */
const withEveryForm = (test) => () =>
  world(async (w) => {
    const s = await responsesOf(w), failing = await s.numbered(500);
    const succeeding = await s.numbered(200, { keep_successful_responses: true });
    const event = await s.send("ada", 1);
    await w.advance(MINUTE_MS);
    /** What the rows hold, whether or not the API shows it. */
    const stored = async (sealer = w.first.system.sealer) =>
      await Promise.all(
        [...await s.rows(failing.id), ...await s.rows(succeeding.id)].map(async ({ key, value }) =>
          (await unseal(sealer, value.sealed, aadOf(key[1], key[2]))).answer?.body
        ),
      );
    assert.deepEqual(await stored(), ["no. 3", "no. 1", "no. 1"]);
    await test(w, { ...s, failing, event, stored });
  }, { responseBudgetBytes: 500 });

Deno.test(
  "every stored response is sealed, and is erased with its event",
  withEveryForm(async (w, s) => {
    assert.deepEqual(mentioning(await dump(w), ["no\\. \\d"]), []);
    await s.erase(s.event);
    assert.deepEqual(await s.stored(), [undefined, undefined, undefined]);
  }),
);

Deno.test(
  "every stored response leaves with its event's retention",
  withEveryForm(async (w, s) => {
    await s.site.ok("PATCH", s.base, { policy: { retention: { events_days: 1 } } });
    await w.jump(3 * DAY_MS);
    await w.done(retain(w.first.system));
    assert.deepEqual(await s.stored(), []);
  }),
);

Deno.test(
  "a latest failure is erased by its own attempt alone, and the next one is stored",
  withEveryForm(async (w, s) => {
    const { id, url } = s.failing, [, second, third] = await attempts(w, id), { exchanges } = w.first.system;
    await w.done(exchanges.erase(id, second, url));
    assert.equal((await s.stored())[0], "no. 3");
    await w.done(exchanges.erase(id, third, url));
    assert.deepEqual(await s.bodies(id), ["no. 1", "over_budget", "erased"]);
    await w.done(s.site.ok("POST", `/v1/webhooks/${id}/resend`, { event_ids: [s.event] }));
    await w.advance(2_000);
    assert.equal((await s.bodies(id))[3], "no. 4");
  }),
);

Deno.test(
  "after a rotation the new master key alone opens every response and request id",
  withEveryForm(async (w, s) => {
    const { system } = w.first, tenant = await w.tenant(), { id, url } = await s.numbered(502, {}, tenant);
    w.net.at(url, (_, nth) => responseWith(502, "down ".repeat(400), { "x-request-id": `r${nth}` }));
    await s.send("bob", 1, { tenant: tenant.id });
    await w.advance(MINUTE_MS);
    const rotate = () => rotateMaster({ ...system, sealer: makeSealer(OLD_KEY, NEW_KEY, realRandom) });
    assert.deepEqual([(await rotate()).responses, (await rotate()).responses], [4, 0]);
    const sealer = makeSealer(NEW_KEY, null, realRandom);
    assert.deepEqual(await s.stored(sealer), ["no. 3", "no. 1", "no. 1"]);
    const { answer } = await makeExchanges({ ...system, sealer }).of(id, (await attempts(w, id))[2]);
    assert.deepEqual([answer.body.length, answer.headers], [1_999, { "x-request-id": "r3" }]);
  }),
);

Deno.test("responses that linger for a shared commit are written after that time, and at a stop", () =>
  world(async (w) => {
    const s = await responsesOf(w), { id } = await s.numbered(500), { system } = w.first;
    const storedAfter = async (
      step: () => unknown,
    ) => (await step(), await w.settle(), (await s.rows(id)).length);
    const test = () => void system.deliveries.test(id), counts = [];
    for (const step of [test, test, test, () => w.advance(100), test, () => void system.stop(0)]) {
      counts.push(await storedAfter(step));
    }
    assert.deepEqual(counts, [1, 1, 1, 3, 3, 4]);
  }, { recordLingerMs: 100 }));
