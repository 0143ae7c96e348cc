/** Several instances that share a database, and the work of a phase. */
import type { StartEngine } from "./children.ts";
import type { Found } from "./roles/role.ts";
import type { Ours } from "./ours.ts";
import { warmUp } from "./payload.ts";
import { forget, stats } from "./roles/receipts.ts";

export interface Shared {
  n: number;
  instances: number;
  owners?: number;
  /** Another runtime's engine in place of Deno's. */
  engine?: StartEngine;
  /** URL of an empty database. */
  file: string;
  /** The receiver's. */
  origin: string;
}

/** From the first receipt behind the warm-up to the last one. */
export async function share(
  phase: "flood" | "drain",
  ours: Ours,
  { origin, ...options }: Shared,
): Promise<Found> {
  const { n, instances } = options, warm = warmUp(n, instances);
  if (phase === "drain") await ours.phase("backlog", options);
  await forget(origin);
  const found = await Promise.all(
    Array.from({ length: instances }, () => ours.phase(`${phase}_share`, options)),
  );
  const { first, last, unique } = await stats(origin, warm);
  if (unique !== n + warm) throw new Error(`Cannot trust this run: ${unique} of ${n + warm} arrived`);
  const cpuMs = found.reduce((sum, { cpuMs }) => sum + cpuMs!, 0);
  return {
    perSecond: Math.round(n / (last - first) * 1_000),
    cpuUs: Math.round(cpuMs / (n + warm) * 1_000),
    refused: found.reduce((sum, { refused }) => sum + refused!, 0),
  };
}
