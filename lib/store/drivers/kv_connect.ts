/** What the stores have in common that Deno's client reaches over the protocol KV Connect. */
import { SECOND_MS } from "../../limits.ts";
import { type Kv, MAX_CHECKS_PER_COMMIT } from "../kv.ts";
import { storeKeys } from "../rows/store.ts";
import { isMalformed } from "./answers.ts";
import type { Abilities, Opened, StorePorts } from "./driver.ts";
import { overNetwork } from "./over_network.ts";

/**
 * KV Connect has no queues. A commit with an `enqueue` throws. `listenQueue` hears nothing and never ends, so
 * listening does not show it.
 */
export const KV_CONNECT: Abilities = {
  commitsInFlight: 8,
  queue: false,
  jobShards: 1,
  heartbeats: { everyMs: 2 * SECOND_MS, deadAfterMs: 8 * SECOND_MS },
  lasting: true,
  file: false,
};

/** What a self-hosted `denokv` takes. Deno Deploy takes as many as a file. */
const FEW_CHECKS = 10;

/** Asks the store what it takes. Throws when it refuses the access token. */
export async function connect(client: Kv, ports: StorePorts, onRefused?: () => void): Promise<Opened> {
  const { kv, answers } = overNetwork(client, ports);
  answers.onRefused = onRefused;
  const checks = await answers.read(() => checksOf(client));
  return { kv, checks: checks - 1, silence: (kind) => answers.silence(kind) }; // each commit has a witness
}

async function checksOf(client: Kv): Promise<number> {
  const operation = client.atomic(), nothing = { key: storeKeys.witness("", 0), versionstamp: null };
  for (let i = 0; i < MAX_CHECKS_PER_COMMIT; i++) operation.check(nothing);
  try {
    await operation.commit();
    return MAX_CHECKS_PER_COMMIT;
  } catch (error) {
    if (isMalformed(error)) return FEW_CHECKS;
    throw error;
  }
}
