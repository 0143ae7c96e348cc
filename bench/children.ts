/** Starts the bench's processes, reads their answers, and ends every one of them, also on failure. */
import { ROOT } from "../tools/test/project_files.ts";

const running = new Set<Deno.ChildProcess>();

export interface Spawn {
  command: string;
  args: string[];
  env?: Record<string, string>;
  cwd?: string;
}

/** A child with its standard output piped; ended by `stop` or `stopAll` at the latest. */
export function spawn({ command, args, env, cwd }: Spawn): Deno.ChildProcess {
  const child = new Deno.Command(command, {
    args,
    cwd: cwd ?? ROOT,
    env: { DENO_NO_UPDATE_CHECK: "1", ...env },
    stdin: "null",
    stdout: "piped",
    stderr: "inherit",
  }).spawn();
  running.add(child);
  void child.status.then(() => running.delete(child));
  return child;
}

/** A file of the project under this Deno, all permissions. `root`: the project's folder, when it is another one than this. */
export const deno = (file: string, root: string = ROOT): Deno.ChildProcess =>
  spawn({ command: Deno.execPath(), args: ["run", "-A", "--frozen", `${root}${file}`], cwd: root });

/** Resolves with the match as soon as a line matches; the rest of the output is read and dropped. */
export async function lineOf(child: Deno.ChildProcess, wanted: RegExp): Promise<RegExpExecArray> {
  const found = Promise.withResolvers<RegExpExecArray>();
  void (async () => {
    let text = "";
    for await (const chunk of child.stdout.pipeThrough(new TextDecoderStream())) {
      text = (text + chunk).slice(-4_096);
      const match = wanted.exec(text);
      if (match !== null) found.resolve(match);
    }
    const { code } = await child.status;
    found.reject(new Error(`Cannot go on: a process ended with code ${code} after: ${text}`));
  })().catch(found.reject);
  return await found.promise;
}

/** Ends a child by its own id, at once with SIGKILL or by its own stop; harder after 10 s. */
export async function stop(child: Deno.ChildProcess, signal: Deno.Signal = "SIGTERM"): Promise<void> {
  if (!running.has(child)) return;
  child.kill(signal);
  const timer = setTimeout(() => running.has(child) && child.kill("SIGKILL"), 10_000);
  await child.status;
  clearTimeout(timer);
  await child.stdout.cancel().catch(() => {});
}

export async function stopAll(): Promise<void> {
  await Promise.all([...running].map((child) => stop(child, "SIGKILL")));
}

/** The receiver, in its own process: where it listens. */
export async function startReceiver(): Promise<{ origin: string; child: Deno.ChildProcess }> {
  const child = deno("bench/receiver.ts");
  const [, port] = await lineOf(child, /READY (\d+)/);
  return { origin: `http://127.0.0.1:${port}`, child };
}
