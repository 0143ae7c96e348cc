/** One life of the service inside the engine, from a wake to the next sleep. */
import { OperatorError } from "../../../lib/errors.ts";
import { withoutBasePath } from "../../../lib/listen/base_path.ts";
import { BODY_DEADLINE_MS } from "../../../lib/listen/limits.ts";
import type { ListenOptions } from "../../../lib/listen/listen.ts";
import type { AnyResponse } from "../../../lib/listen/plain_messages.ts";
import { inTime } from "../../../lib/runtime/waits.ts";
import { firstDue } from "../../../lib/store/jobs/jobs.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { JOB_SHARDS_BEFORE } from "../../../lib/store/versions/schema.ts";
import { MAX_OPEN_FORM_BYTES, slow } from "../../../routes/server/body.ts";
import { createService, type Service } from "../../../service/create_service.ts";
import { workerAssets } from "../assets.ts";
import { workersHost } from "../host.ts";
import { sendersOf } from "../placement.ts";
import type { Env } from "../platform.ts";
import { workerSettings } from "../settings.ts";
import { ObjectKv } from "../store/kv.ts";
import { SavedMetrics } from "../store/saved_metrics.ts";
import type { Table } from "../store/table.ts";
import type { Invocation } from "./invocation.ts";
import { clientOf, refusal } from "./messages.ts";

export interface RunningService extends Pick<Service, "sweep" | "busy" | "nextDueAt"> {
  /** @returns `nextDueAt` as the stop has left it */
  stop(): Promise<number>;
  respond(request: Request): Promise<AnyResponse>;
}

/** A body of this size is read in one call, which costs far less than a stream. Anybody may send as much. */
const WHOLE_BODY_BYTES = MAX_OPEN_FORM_BYTES;

/** A start migrates for so many steps, which stays far below an invocation's limit of CPU time. */
const MIGRATION_STEPS_PER_START = 50;

/** A start has used its share of a long migration. The next start resumes it. */
export class MigrationPausedError extends OperatorError {
  override name = "MigrationPausedError";
  constructor() {
    super("Cannot accept requests now: the service is migrating its store after an upgrade.");
  }
}

/** @throws OperatorError when the settings or the store cannot be used, or a migration has not ended */
export async function startService(env: Env, table: Table, invocation: Invocation): Promise<RunningService> {
  let server: ListenOptions;
  const host = workersHost({
    table,
    senders: sendersOf(env),
    invocation,
    assets: workerAssets(env.ASSETS),
    async serve(options) {
      server = options;
      return { port: options.port, async close() {}, end() {} };
    },
  });
  const config = workerSettings(env, host.storage);
  const kv = new ObjectKv(table, host);
  await endEarlierInstances(kv);
  const saved = new SavedMetrics(table.storage.sql, host.now());
  let steps = 0;
  const service = await createService(host, config, {
    onMigrationStep() {
      if (++steps % MIGRATION_STEPS_PER_START === 0) throw new MigrationPausedError();
    },
    metrics: saved.metrics,
    write(line) {
      console.log(line);
      invocation.countLogged(line);
    },
  });
  saved.discard();
  return {
    sweep: () => service.sweep(),
    busy: () => service.busy(),
    nextDueAt: () => service.nextDueAt(),
    async stop() {
      const [dueAt, before] = await Promise.all([service.nextDueAt(), firstJobDue(kv)]);
      await service.stop();
      saved.save();
      const after = await firstJobDue(kv);
      return after < before ? after : dueAt;
    },
    respond: (request) => respond(request, server),
  };
}

async function respond(given: Request, server: ListenOptions): Promise<AnyResponse> {
  const request = withoutBasePath(given, server.basePath);
  const client = clientOf(given, server.proxies), { method, url, headers } = request;
  const bytes = method === "POST" ? Number(headers.get("content-length")) : 0;
  if (!(bytes > 0 && bytes <= WHOLE_BODY_BYTES)) {
    return await (server.answerPlain?.(request, client) ?? server.answer(request, client));
  }
  const whole = await inTime(request.arrayBuffer().catch(() => null), BODY_DEADLINE_MS, null, server.timers);
  if (whole === null) return refusal(slow(BODY_DEADLINE_MS));
  const body = new Uint8Array(whole);
  return await (server.answerPlain?.({ method, url, headers, body }, client) ??
    server.answer(new Request(url, { method, headers, body }), client));
}

/** Unlike `nextDueAt` it needs no service, and does not know whether jobs may run. */
async function firstJobDue(kv: Kv): Promise<number> {
  const { value: schema } = await kv.get(storeKeys.schema());
  return await firstDue(kv, schema?.job_shards ?? JOB_SHARDS_BEFORE);
}

/** An object has one instance at a time. So any heartbeat is that of a dead one, whose claims are free at once. */
async function endEarlierInstances(kv: Kv): Promise<void> {
  for await (const { key, value } of kv.list({ prefix: jobKeys.heartbeats() })) {
    await kv.atomic().set(key, { ...value, dead_after: 0 }).commit();
  }
}
