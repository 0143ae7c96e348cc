/** The outbox SQL has a version. The relay and the doctor check it, and the installer never goes back. */
import assert from "node:assert/strict";
import { checkOutboxes } from "../../../../actors/doctor/outboxes.ts";
import { lastRelease } from "../../../support/releases.ts";
import { installSql } from "../../../../cli/commands/outbox.ts";
import { checkOutboxVersions } from "../../../../cli/doctor/outbox_versions.ts";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import {
  OLDEST_SERVED_VERSION,
  OUTBOX_VERSION,
  readOutboxVersion,
} from "../../../../lib/postgres/outbox_version.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { pmail } from "../../../cli/support.ts";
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
  "U1: the previous release's outbox is served, and reported as outdated",
  postgres,
  outbox(async (w) => {
    const admin = await w.open(), outdated: number[] = [];
    assert.equal(await readOutboxVersion(admin), OUTBOX_VERSION);
    await admin.run(`drop schema pylota cascade; ${await releasedSql(lastRelease([]))}`);
    await emit(admin, "order-1");
    const relay = w.relay({ outdated: (version) => outdated.push(version) });
    await w.all(1);
    await w.api.services.outboxes.tell(await eventually("it reports", w.told));
    await relay.stop();
    assert.deepEqual(outdated, [OLDEST_SERVED_VERSION]);
    for (const urls of [[w.server.url()], []]) {
      assert.match(
        (await diagnose(w, urls)).join("\n"),
        /^warning: its SQL is version \d, .*pylota-webhooks outbox install.*$/,
      );
    }

    await admin.run(installSql({}));
    assert.deepEqual(await diagnose(w), [`ok: version ${OUTBOX_VERSION}. null`]);
  }),
);

Deno.test(
  "outbox in PostgreSQL: the doctor, the commands and the relay say that an older outbox needs an install",
  postgres,
  outbox(async (w) => {
    const admin = await w.open(), env = { PM_OUTBOX: w.server.url() };
    const fix = /must be upgraded.*pylota-webhooks outbox install/s;
    await admin.run(`drop schema pylota cascade; ${await releasedSql()}`);
    w.relay();
    await w.api.services.outboxes.tell(await eventually("it reports", w.told));
    const [reported] = checkOutboxes(await w.api.services.outboxes.list(), w.api.now);
    assert.match(`${reported!.status}: ${reported!.found} ${reported!.mend}`, fix);
    assert.match((await diagnose(w))[0]!, new RegExp(`^failed: .*${fix.source}`));
    for (const command of ["status", "release"]) {
      assert.match((await pmail(env, "outbox", command)).stderr, fix);
    }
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
