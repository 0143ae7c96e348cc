/** A run that leaves nothing behind, neither a folder nor a process, also when it fails or is interrupted. */
import { stopAll } from "./children.ts";

const SIGNALS: Deno.Signal[] = ["SIGINT", "SIGTERM", "SIGHUP"];

/** Gives `work` a temporary folder. `signal` is aborted by an interrupt: `work` asks it before it starts a process. */
export async function inFolder<T>(work: (dir: string, signal: AbortSignal) => Promise<T>): Promise<T> {
  const control = new AbortController(), { signal } = control;
  const interrupt = () => {
    control.abort(new Error("Cannot judge this run: it was interrupted."));
    void stopAll();
  };
  for (const name of SIGNALS) Deno.addSignalListener(name, interrupt);
  const dir = await Deno.makeTempDir({ prefix: "pylota-bench-" });
  try {
    return await work(dir, signal);
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    await stopAll();
    await Deno.remove(dir, { recursive: true });
    for (const name of SIGNALS) Deno.removeSignalListener(name, interrupt);
  }
}
