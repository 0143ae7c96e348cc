/** Compressed payloads, and the row reader of release 0.11.0, which is loaded from the repository's history. */
import assert from "node:assert/strict";
import { checkoutOf } from "../../support/checkouts.ts";
import { RELEASES } from "../../../bench/suite/releases.ts";
import type { EventKey } from "../../../lib/ids.ts";
import { eventRowOf } from "../../../lib/store/events/event_row.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { expecting, makeApi, makeTenant, TYPE } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { noise } from "../../support/payloads.ts";

Deno.test("U1: payloads are compressed, and an older mod.ts can still report a duplicate", async () => {
  await using place = await makePlace();
  const { env } = place, call = makeApi(env.PM_PORT!, FIRST_KEY), data = { n: noise(2_000) };
  const root = await checkoutOf(RELEASES["0.11.0"]!);
  const older: { eventRowOf: typeof eventRowOf } = await import(
    `file://${root}lib/store/events/event_row.ts`
  );
  await using _service = await startService(env);
  using kv = await Deno.openKv(env.PM_STORE);
  const tenant = await makeTenant(call, "acme");
  async function stored(event_id?: string): Promise<[EventKey, unknown]> {
    const { event } = await expecting(
      201,
      call("POST", "/v1/events", { tenant, type: TYPE, owner: "a", data, event_id }),
    );
    const key = event.id.slice(4);
    return [key, (await kv.get(eventKeys.event(key))).value];
  }
  const anonymous = await stored(), given = await stored("order-1");
  assert.deepEqual([anonymous, given].map((row) => eventRowOf(...row)!.chunks), [1, 1]);
  assert.throws(() => older.eventRowOf(...anonymous), /O3/);
  const { type, seq } = older.eventRowOf(...given)!;
  assert.deepEqual([type, seq], [TYPE, 2]);
});
