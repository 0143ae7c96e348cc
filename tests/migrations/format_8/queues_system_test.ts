/**
 * A backlog of release 0.11.0 moves to its endpoint's queues while events keep coming, with kill -9 before and during the
 * move. `BACKLOG=200000` runs the full size.
 */
import assert from "node:assert/strict";
import { checkoutOf } from "../../support/checkouts.ts";
import { RELEASES } from "../../../bench/suite/releases.ts";
import type { JobId } from "../../../lib/ids.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { queueHeads, shardedJobs } from "../../../lib/store/jobs/pending_jobs.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { openStore } from "../../../runtimes/deno/store/storage.ts";
import {
  type Call,
  expecting,
  makeApi,
  makeEndpoint,
  makeTenant,
  TYPE,
} from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { SECRETS } from "../../e2e/process/support/remote_place.ts";
import { freePort } from "../../support/free_port.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { eventually, PATIENCE_MS } from "../../support/within.ts";

const BACKLOG = Number(Deno.env.get("BACKLOG") ?? 2_000), BATCH = 500;
const DEADLINE_MS = 2 * PATIENCE_MS + 10 * BACKLOG;

const hasQueues = async (kv: Kv): Promise<boolean> => !(await queueHeads(kv).next()).done;

/** Gives each waiting delivery a row, as a slow outage does. */
async function splitJobs(kv: Kv): Promise<void> {
  for (const { key, value: job } of await Array.fromAsync(shardedJobs(kv))) {
    if (job.kind !== "deliver" || !job.early) continue;
    const commit = kv.atomic().delete(key);
    for (const [i, item] of job.items.entries()) {
      const id = `${key[3] as string}${i}` as JobId;
      commit.set(jobKeys.job(key[1] as number, Date.now() + BACKLOG, id), { ...job, items: [item] });
    }
    await commit.commit();
  }
}

for (const store of ["a file", "PostgreSQL"]) {
  const ignore = store === "PostgreSQL" && whyNoPostgres !== null;
  Deno.test(`U1: ${BACKLOG} pending deliveries of 0.11.0 move to their queue and arrive, on ${store}`, {
    ignore,
  }, async () => {
    const arrived = new Set<string>();
    let isDown = true, sent = 0;
    await using receiver = startReceiver(({ body }) =>
      isDown ? 503 : (arrived.add(JSON.parse(body).data.n), 204)
    );
    await using place = await makePlace({
      ...SECRETS,
      ...store === "PostgreSQL" && { PM_STORE: (await sharedPostgres()).url() },
      PM_ALLOWED_TARGETS: receiver.target,
      PM_EVENTS_PER_SECOND: "100000",
      PM_LOG: "error",
    });
    const { env } = place,
      ours = { ...env, PM_PORT: String(freePort()) };
    const root = await checkoutOf(RELEASES["0.11.0"]!);
    await using release = await startService(env, { root });
    const older = makeApi(env.PM_PORT!, FIRST_KEY), newer = makeApi(ours.PM_PORT, FIRST_KEY);
    const tenant = await makeTenant(older, "acme"),
      { id } = await makeEndpoint(older, tenant, receiver.url("/hook"));
    async function send(call: Call, count: number): Promise<void> {
      const events = Array.from(
        { length: count },
        () => ({ tenant, type: TYPE, data: { n: String(sent++) } }),
      );
      const { status, text } = await call("POST", "/v1/events/batch", { events });
      assert.ok(status < 300, text);
    }
    const { kv } = await openStore(env.PM_STORE!);
    using _closing = { [Symbol.dispose]: () => kv.close() };
    while (sent < BACKLOG) await send(older, BATCH);

    await eventually("all events are fanned out", async () => {
      for await (const { value } of shardedJobs(kv)) if (value.kind === "fanout") return false;
      return true;
    }, DEADLINE_MS);
    await release.end("SIGKILL");
    await splitJobs(kv);

    const schema = async () => (await kv.get(storeKeys.schema())).value!;
    await using first = await startService(ours);
    await first.end("SIGKILL");
    const raised = await schema();
    assert.deepEqual([raised.version, raised.jobs_queued], [8, undefined]);
    await kv.atomic().set(storeKeys.schema(), { ...raised, raised_at: raised.raised_at! - 2 * MINUTE_MS })
      .commit();
    await using interrupted = await startService(ours);
    await eventually("the move has begun", () => hasQueues(kv));
    await interrupted.end("SIGKILL");
    await using _resumed = await startService(ours);
    await eventually(
      "the move has ended",
      async () => (await send(newer, 1), (await schema()).jobs_queued),
      DEADLINE_MS,
    );
    for await (const { value } of shardedJobs(kv)) {
      assert.ok(value.kind === "fanout" || value.by !== undefined);
    }

    isDown = false;
    await send(newer, BATCH);
    await expecting(202, newer("POST", `/v1/webhooks/${id}/retry-now`, {}));
    await eventually("every event has arrived", () => arrived.size === sent, DEADLINE_MS);
  });
}
