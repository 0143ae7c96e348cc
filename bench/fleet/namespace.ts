/**
 * Runs the rounds in a network namespace with no way out, where this file is the first process. When that process
 * ends, the kernel ends all others in the namespace.
 */
import { stdout } from "node:process";
import { deserialize, serialize } from "node:v8";
import { inNetwork, unshareArgs } from "../../tests/runtimes/deno/platform/own_network.ts";
import { spawn } from "../children.ts";
import { inFolder } from "../folder.ts";
import type { Round } from "../measures.ts";
import { buildReceivers } from "./receivers/client.ts";
import { NETWORK } from "./receivers/hosts.ts";
import { type Build, buildPackage } from "./service/packages.ts";

const SET_UP = [
  `ip route add local ${NETWORK} dev lo`,
  "echo 0 > /proc/sys/net/ipv4/ip_unprivileged_port_start",
  'ulimit -n "$(ulimit -H -n)"',
];
/** Setting up the network needs the namespace's root, but PostgreSQL refuses to run as root. */
const AS_ORDINARY_USER = ["unshare", "--user", "--map-user=1000", "--map-group=1000"];
/** The caller's settings and proxies must not reach the service. */
const FOREIGN_VARIABLE = /^(PM|PYLOTA|OTEL)_|_PROXY$/i;
/** The rounds come back in V8's format, because JSON has no infinity. */
const RESULT_FILE = "rounds.v8";

/** @throws when this machine cannot create the namespace */
export async function requireNamespace(): Promise<void> {
  const { code, stderr } = await inNetwork(...AS_ORDINARY_USER, "true")
    .catch(({ message }) => ({ code: 1, stderr: message }));
  if (code !== 0) {
    throw new Error(
      `Cannot create the fleet's network: it needs unshare, ip and user namespaces. ${stderr.trim()}`,
    );
  }
}

/** @param module the URL of a module that exports `runRounds(plan, dir)`. The plan reaches it as JSON. */
export async function runInNamespace(plan: object, dir: string, module: string): Promise<Round[]> {
  const program = [
    Deno.execPath(),
    "run",
    "--quiet",
    "--allow-all",
    import.meta.url,
    JSON.stringify(plan),
    dir,
    module,
  ];
  const args = unshareArgs([...AS_ORDINARY_USER, ...program], SET_UP);
  const child = spawn({ command: "unshare", args, env: { TMPDIR: dir } });
  for await (const chunk of child.stdout) stdout.write(chunk);
  if (!(await child.status).success) {
    throw new Error("Cannot measure: a phase failed, as shown above.");
  }
  return deserialize(await Deno.readFile(`${dir}/${RESULT_FILE}`));
}

/** Builds the plan's packages and the receivers in a temporary folder, and runs the rounds of `module` there. */
export async function measurePackages(
  plan: { builds: readonly Build[]; profiles?: string | undefined },
  module: string,
): Promise<Round[]> {
  await requireNamespace();
  if (plan.profiles) await Deno.mkdir(plan.profiles, { recursive: true });
  return await inFolder(async (dir, signal) => {
    await buildReceivers(dir);
    for (const build of plan.builds) await buildPackage(build, dir);
    signal.throwIfAborted();
    return await runInNamespace(plan, dir, module);
  });
}

if (import.meta.main) {
  const [plan, dir, module] = Deno.args;
  for (const name of Object.keys(Deno.env.toObject())) if (FOREIGN_VARIABLE.test(name)) Deno.env.delete(name);
  const { runRounds } = await import(module!);
  await Deno.writeFile(`${dir}/${RESULT_FILE}`, serialize(await runRounds(JSON.parse(plan!), dir!)));
  Deno.exit();
}
