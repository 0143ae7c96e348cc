/** Checks of the store: its version, stuck jobs and dead letters. */
import { firstDue } from "../../lib/store/jobs/jobs.ts";
import type { Opened } from "../../lib/store/drivers/driver.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { DeadLetters } from "../../lib/store/jobs/pending_jobs.ts";
import { jobKeys } from "../../lib/store/rows/jobs.ts";
import { type SchemaRow, schemaRow, storeKeys } from "../../lib/store/rows/store.ts";
import { JOB_SHARDS_BEFORE } from "../../lib/store/versions/schema.ts";
import { MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import { failed, type Finding, ok, warning } from "./finding.ts";
import { keyText } from "../../lib/store/damage/damaged_row.ts";
import { damagedRowsFinding } from "./damage.ts";
import { PG_FAULTS } from "../../lib/postgres/faults.ts";

/** The sweep finds every due job within a minute. One that waits longer than this is stuck. */
const STUCK_MS = 2 * MINUTE_MS;

/** The row about the store itself. A store where no service has started yet has none. */
export async function schemaOf(kv: Kv): Promise<SchemaRow> {
  return schemaRow.safeParse((await kv.get(storeKeys.schema())).value).data ?? { version: 0 };
}

/** @param known the newest version that this release knows */
export async function checkSchema(kv: Kv, known: number): Promise<Finding> {
  const { version, unfinished, transfer } = await schemaOf(kv);
  if (transfer?.state === "frozen") {
    const fix = "If the service has not moved to another store, run: pylota-webhooks store thaw.";
    return failed("schema", "the store is frozen for an export, so nothing is delivered", fix);
  }
  if (unfinished) {
    return failed(
      "schema",
      "a copy into the store has not finished",
      "Run it again: pylota-webhooks store copy.",
    );
  }
  const found = `the store has version ${version}, this code knows ${known}`;
  if (version === known) return ok("schema", found);
  return version < known
    ? warning(
      "schema",
      found,
      "The service migrates it at its start, and raises it once no older release runs. Back it up first.",
    )
    : failed(
      "schema",
      found,
      "Use the newer release, or restore the backup made before it.",
    );
}

/** Warns when the driver could not update its tables. */
export function checkTables(store: Pick<Opened, "upgradeObstacle">): Finding[] {
  const obstacle = store.upgradeObstacle?.() ?? null;
  return obstacle === null
    ? []
    : [warning("tables", "the store still has the tables of an earlier release", obstacle)];
}

export function checkConnections(store: Pick<Opened, "missingConnections">): Finding[] {
  const missing = store.missingConnections?.() ?? 0;
  return missing === 0 ? [] : [
    warning(
      "connections",
      `the store's database refuses ${missing} of this instance's connections`,
      PG_FAULTS.no_connection_left.fix,
    ),
  ];
}

/** @param name of the store, for people */
export const storeOpens = (name: string, instances: number): Finding =>
  ok("store", `${name} opens; ${instances === 1 ? "1 service runs" : `${instances} services run`} on it`);

/** @param damaged the keys of damaged rows that the caller has met, as text */
export async function checkDeadLetters(kv: Kv, damaged: Set<string> = new Set()): Promise<Finding[]> {
  let count = 0, error = "";
  const letters = new DeadLetters(kv);
  for await (const value of letters) {
    if (value.damage === undefined) [count, error] = [count + 1, value.error];
    else damaged.add(keyText(value.damage.key));
  }
  const ofRows = damaged.size === 0 ? [] : [damagedRowsFinding("damaged rows", [...damaged])];
  if (count === 0) return ofRows.length > 0 ? ofRows : [ok("dead letters", "none")];
  return [
    ...ofRows,
    failed(
      "dead letters",
      `${count}${letters.isCut ? " or more, one" : ", the newest"} for ${error}`,
      "Fix what failed inside the service (the log says: pipeline_fault), then: pylota-webhooks dlq list, pylota-webhooks dlq redrive ID.",
    ),
  ];
}

/** Finds jobs that are long due, and jobs in shards that no service reads. */
export async function checkJobs(kv: Kv, instances: number, now: () => number): Promise<Finding[]> {
  const { job_shards: shards = JOB_SHARDS_BEFORE } = await schemaOf(kv);
  const findings: Finding[] = [];
  const oldest = await firstDue(kv, shards);
  const late = now() - oldest, age = `the oldest due job has waited ${Math.round(late / SECOND_MS)} s`;
  if (late <= STUCK_MS) findings.push(ok("jobs", "services take each when it is due"));
  else if (instances === 0) {
    findings.push(warning("jobs", `${age}; no service runs`, "Start one: pylota-webhooks serve."));
  } else findings.push(failed("jobs", age, "See the service's log for faults of its own, then restart it."));

  const start = jobKeys.jobsOfShard(shards);
  for await (const { key } of kv.list({ prefix: jobKeys.jobs(), start }, { limit: 1, reverse: true })) {
    findings.push(failed(
      "job shards",
      `jobs lie in shard ${String(key[1])}, the store has ${shards}`,
      `Run the release that wrote them with PM_JOB_SHARDS=${Number(key[1]) + 1} until they are done.`,
    ));
  }
  return findings;
}
