/** The outbox SQL has a version. The relay and the doctor check it, and the installer never goes back. */
import assert from "node:assert/strict";
import { checkOutboxVersions } from "../../../../cli/doctor/outbox_versions.ts";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { OUTBOX_VERSION, readOutboxVersion } from "../../../../lib/postgres/outbox_version.ts";
import { postgresPorts } from "../../../../runtimes/deno/sockets.ts";
import { eventually } from "../../../support/within.ts";
import { emit, outbox, postgres, type World } from "./outbox_world.ts";
import { nextSql, releasedSql } from "./released_sql.ts";

/** @param urls the doctor's `PM_OUTBOX` */
async function diagnose(w: World, urls = [w.server.url()]): Promise<string[]> {
  const findings = await checkOutboxVersions(w.api.kv, urls, postgresPorts);
  return findings.filter(({ check }) => check.startsWith("outbox SQL")).map(({ status, found, mend }) =>
    `${status}: ${found}. ${mend}`
  );
}

Deno.test(
  "outbox in PostgreSQL: the SQL without a version still works and is reported, also when installed over a newer one",
  postgres,
  outbox(async (w) => {
    const admin = await w.open(), outdated: number[] = [];
    assert.equal(await readOutboxVersion(admin), OUTBOX_VERSION);
    await admin.run(await releasedSql());
    await emit(admin, "order-1");
    await admin.run("select pylota.emit(1, 2, 'order.paid', '{}'::jsonb)");
    const relay = w.relay({ outdated: (version) => outdated.push(version) });
    await w.all(2);
    await w.api.services.outboxes.tell(await eventually("it reports", w.told));
    await relay.stop();
    assert.deepEqual(outdated, [1]);
    for (const urls of [[w.server.url()], []]) {
      assert.match(
        (await diagnose(w, urls)).join("\n"),
        /^warning: its SQL is version 1, .*pylota-webhooks outbox install.*$/,
      );
    }

    await admin.run(sql);
    assert.deepEqual(await diagnose(w), [`ok: version ${OUTBOX_VERSION}. null`]);
  }),
);

Deno.test(
  "U1: a newer outbox is served if it allows that, else refused by name, and it is never downgraded",
  postgres,
  outbox(async (w) => {
    const admin = await w.open(), next = OUTBOX_VERSION + 1;
    await admin.run(nextSql(OUTBOX_VERSION));
    await emit(admin, "order-1");
    const relay = w.relay({ outdated: () => assert.fail("it is not outdated") });
    await w.all(1);
    await relay.stop();
    assert.deepEqual(w.failures, []);
    await assert.rejects(admin.run(sql), {
      message:
        `Cannot install version ${OUTBOX_VERSION} of the outbox: the database has the newer version ${next}.`,
    });

    await admin.run(nextSql(next));
    await emit(admin, "order-2");
    w.relay();
    await eventually("it refuses", () => w.told()?.fault === "newer_outbox");
    assert.match(w.failures[0]!, new RegExp(`its SQL is version ${next}, and this release knows`));
    assert.match((await diagnose(w))[0]!, /^failed: the database has the outbox of a newer release/);
    assert.equal((await admin.rows("select from pylota.outbox")).length, 1, "the event waits");
  }),
);
