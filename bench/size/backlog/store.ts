/** Keeps a store at its load: seeding takes minutes, so what a run has delivered is only replaced. */
import { existsSync } from "node:fs";
import type { Kv } from "../../../lib/store/kv.ts";
import { jobKeys } from "../../../lib/store/rows/jobs.ts";
import { storeKeys } from "../../../lib/store/rows/store.ts";
import { stop } from "../../children.ts";
import { sleep } from "../../payload.ts";
import { serve } from "../../serve.ts";
import { denoSide } from "../../sides.ts";
import { withKv } from "../fill/store.ts";
import { seedPending, seedTenants, type Shape } from "./seed.ts";

/** Between two parts an interrupt is noticed. */
const PART = 20_000, SIGNAL_MS = 20;

/** Creates the store or refills it, so that `shape.pending` deliveries are due. @returns how many it added */
export async function fillStore(
  file: string,
  shape: Shape,
  origins: readonly string[],
  signal: AbortSignal,
): Promise<number> {
  if (!existsSync(file)) await stop((await serve(denoSide(), { file, origin: origins[0]! })).child);
  const { shards, pending } = await withKv(file, async (kv) => {
    await seedTenants(kv, shape, origins);
    return { shards: (await kv.get(storeKeys.schema())).value!.job_shards!, pending: await countPending(kv) };
  });
  const missing = Math.max(0, shape.pending - pending);
  for (let added = 0; added < missing; added += PART) {
    await sleep(SIGNAL_MS);
    signal.throwIfAborted();
    seedPending(file, shape, shards, Math.min(PART, missing - added));
  }
  return missing;
}

async function countPending(kv: Kv): Promise<number> {
  let count = 0;
  for await (const { value } of kv.list({ prefix: jobKeys.jobs() }, { batchSize: 500 })) {
    if (value.kind === "deliver") count += value.items.length;
  }
  return count;
}
