/** The phase `backlog`: the start and the peak memory of a service on a file in which many deliveries are due. */
import { SECOND_MS } from "../../lib/limits.ts";
import { startReceiver, stop } from "../children.ts";
import { type Installation, packagedSide } from "../fleet/service/installation.ts";
import { peakRssMb } from "../http/usage.ts";
import type { Found } from "../measures.ts";
import { sleep } from "../payload.ts";
import { quiet } from "../quiet.ts";
import { forget, stats } from "../receipts.ts";
import { copyStore, removeStore, serve } from "../serve.ts";
import { seedBacklog } from "./seed.ts";

export interface BacklogSizes {
  pending: number;
  backlogSeconds: number;
}

const QUIET_MS = 3_000;

/** The receiver that the seeded store's endpoints name. */
let origin: string | undefined;

export async function backlog({ options }: Installation, sizes: BacklogSizes): Promise<Found> {
  const seeded = `${options.dir}/seeded.db`, file = `${options.dir}/backlog.db`;
  if (origin === undefined) {
    ({ origin } = await startReceiver());
    await seedBacklog(seeded, origin, sizes.pending);
  }
  await copyStore(seeded, file);
  await quiet(QUIET_MS);
  await forget(origin);
  const { child, readyMs, assertRunning } = await serve(packagedSide(options), { file, origin });
  await sleep(sizes.backlogSeconds * SECOND_MS);
  assertRunning();
  const peak = peakRssMb(child.pid);
  await stop(child);
  await removeStore(file);
  const { unique, bad } = await stats(origin);
  if (unique === 0 || bad > 0) {
    throw new Error(`Cannot trust this run: ${unique} were delivered, ${bad} with a wrong signature.`);
  }
  return { readyMs, peakRssMb: peak, deliveries: unique };
}
