/** How Deno runs the command's bundle: with the features and permissions of `deno task start`. */
import config from "../../deno.json" with { type: "json" };

/** Without them V8 lets a busy service's heap grow to four times what is live, as on Node (`runtimes/node/memory/heap.ts`). */
const HEAP_FLAGS: string[] = config.tasks.start.split(" ").filter((flag) => flag.startsWith("--v8-flags="));

/** No configuration file is read: the one in the working directory is the user's. */
export function denoFlags(): string[] {
  const { env, ...others } = config.permissions.service;
  const permissions = Object.entries({ ...others, env: env.allow }).map((
    [name, list],
  ) => Array.isArray(list) ? `--allow-${name}=${list.join(",")}` : `--allow-${name}`);
  const unstable = config.unstable.map((feature) => `--unstable-${feature}`);
  return [
    "--quiet",
    ...HEAP_FLAGS,
    "--no-config",
    "--no-prompt",
    "--no-remote",
    "--no-npm",
    ...unstable,
    ...permissions,
    "--ignore-env",
  ];
}
