/** `cancel`, and the API's cancellation by id that it calls. */
import assert from "node:assert/strict";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { URL } from "../../../actors/delivery/catch_up/support.ts";
import { PAST_RETRY_MS, sameEvents, stage } from "../../../actors/delivery/resend/support.ts";
import { world } from "../../../support/world.ts";
import { terminalIn } from "./support.ts";

for (const ordering of ["none", "owner"]) {
  Deno.test(`cancel, ordering ${ordering}: only the selected deliveries end`, () =>
    world(async (w) => {
      const e = await stage(w, { ordering } as never), other = await w.endpoint(e.tenant, `${URL}/other`);
      await using cli = terminalIn(w, e.site);
      await w.done(e.site.ok("PATCH", `/v1/webhooks/${other.id}`, { paused: true }));
      const [a, b, c, kept] = await e.send(4, 500);
      await e.send(2, 500, "invoice.paid");
      await e.patch({ paused: true });
      const since = new Date(w.now()).toISOString(), at = `--endpoint ${e.id}`;
      await e.send(1, 500);
      assert.match((await cli.run(`cancel ${at}`)).err, /--yes is needed/);
      const lines = {
        [`${at} --dry-run`]: "would cancel 7 deliveries",
        [`${at} --dry-run --until ${since}`]: "would cancel 6 deliveries",
        [`${at} --dry-run --count-limit 1`]: "would cancel at least",
        [`${b} ${c} ${at}`]: "cancelled 2 deliveries",
        [`${at} --types invoice.* --yes`]: "cancelled 2 deliveries",
        [`${at} --since ${since} --yes`]: "cancelled 1 delivery",
      };
      for (const [line, text] of Object.entries(lines)) {
        const { code, out, err } = await cli.run(`cancel ${line}`);
        assert.ok(code === 0 && out.startsWith(`${e.id}: ${text}`), `${line}: ${out}${err}`);
      }
      const { count, data } = await cli.json(`cancel ${a}`);
      assert.deepEqual([count, data.length], [2, 2], "at both endpoints");
      await w.advance(SECOND_MS);
      assert.equal((await cli.json(`cancel ${a}`)).error.code, "nothing_to_cancel");
      assert.match((await cli.run(`cancel unknown ${at}`)).err, /event_ids.0 names no stored event/);
      for (
        const line of ["cancel", `cancel ${e.id}`, "cancel x --tenant a", `cancel ${at} --count-limit 1`]
      ) {
        assert.equal((await cli.run(line)).code, 2, line);
      }
      e.fix();
      await e.patch({ paused: false });
      sameEvents(await e.arrived(PAST_RETRY_MS), [kept!]);
    }));
}

Deno.test("cancel: an event that is being sent gives exit code 1", () =>
  world(async (w) => {
    const e = await stage(w);
    await using cli = terminalIn(w, e.site);
    w.net.at(URL, () => w.later(10 * SECOND_MS, 200));
    const [event] = await w.append(e.tenant);
    await w.advance(5 * SECOND_MS);
    const { code, out } = await cli.run(`cancel ${event!.id}`);
    assert.deepEqual([code, out], [
      1,
      `${e.id}: cancelled 0 deliveries; 1 under way may still arrive, but will not be retried\n`,
    ]);
  }));
