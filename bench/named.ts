/** `deno task bench NAME`: the benchmarks that are programs of their own. */

const PROGRAMS: Readonly<Record<string, string>> = {
  console: "./console/main.ts",
  cost: "./cost.ts",
  fairness: "./hostile/fairness/main.ts",
  fleet: "./fleet/main.ts",
  footprint: "./footprint/main.ts",
  hostile: "./hostile/main.ts",
  neighbour: "./standard/neighbour.ts",
  outbox: "./outbox/main.ts",
  retention: "./standard/retention.ts",
  size: "./size/main.ts",
  sources: "./sources/main.ts",
  svix: "./svix.ts",
  troubles: "./troubles.ts",
  workers: "./workers/main.ts",
};

/** Names the main benchmark's usual phases. */
export const STANDARD = "standard";

/** Runs a benchmark to its end. @returns its exit code. @throws when no benchmark has the name */
export async function runNamed(name: string, args: readonly string[]): Promise<number> {
  if (!Object.hasOwn(PROGRAMS, name)) {
    const names = [...Object.keys(PROGRAMS), STANDARD].sort().join(", ");
    throw new Error(`Cannot run the benchmark "${name}": choose from ${names}.`);
  }
  const child = new Deno.Command(Deno.execPath(), {
    args: [
      "run",
      "--quiet",
      "--allow-all",
      "--preload",
      import.meta.resolve("./crash.ts"),
      import.meta.resolve(PROGRAMS[name]!),
      ...args,
    ],
  }).spawn();
  // The benchmark removes its processes and folders when it is interrupted.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    Deno.addSignalListener(signal, () => child.kill(signal));
  }
  return (await child.status).code;
}
