/** Our side of a run: one phase in a fresh process on a fresh file, and the bare loop. */
import { answerOf, deno, type StartEngine } from "./children.ts";
import type { Found } from "./roles/role.ts";

export interface Ours {
  /** @param options `file`: a prepared store, kept; else a new one, removed. */
  phase(role: string, options: PhaseRun): Promise<Found>;
  bare(n: number): Promise<Found>;
  newFile(): string;
}

export interface PhaseRun {
  n: number;
  seconds?: number | undefined;
  instances?: number | undefined;
  owners?: number | undefined;
  ordered?: boolean | undefined;
  /** A second store. */
  other?: string | undefined;
  file?: string | undefined;
  env?: Record<string, string> | undefined;
  /** Another runtime's engine in place of Deno's. */
  engine?: StartEngine | undefined;
}

/** @param root the project's folder, when the phases are to be those of another copy. */
export function makeOurs(dir: string, origin: string, root?: string): Ours {
  let files = 0;
  const newFile = () => `${dir}/${++files}.db`;
  const denoEngine: StartEngine = (args, env) => deno("bench/engine.ts", args, env, root);
  return {
    newFile,
    async phase(role, { n, seconds = 0, instances, owners, ordered, other, file, env, engine = denoEngine }) {
      const store = file ?? newFile();
      const options = JSON.stringify({ file: store, origin, seconds, n, instances, owners, ordered, other });
      const found = await answerOf<Found>(engine([role, options], env));
      if (file === undefined) await removeStore(store);
      return found;
    },
    async bare(n) {
      return await answerOf<Found>(deno("bench/bare.ts", [JSON.stringify({ origin, n })]));
    },
  };
}

export async function removeStore(file: string): Promise<void> {
  for (const suffix of ["", "-wal", "-shm"]) await Deno.remove(file + suffix).catch(() => {});
}
