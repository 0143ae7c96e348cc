/**
 * Runs a task of `deno.json` for the npm scripts, on a machine that has only Node: `node tools/task.mjs test FILE`.
 *
 * `npx deno task` would do, but it passes no signal on, so SIGTERM would leave the service running. For the same
 * reason the scripts begin with `exec`: npm signals only its shell.
 */
import { spawn, spawnSync } from "node:child_process";
import { constants } from "node:os";
import { delimiter, dirname } from "node:path";
import process from "node:process";

const PINNED_DENO = "2.9.6";
const DOWNLOAD_MS = 600_000;
const PRINT_PATH = `if (Deno.version.deno === "${PINNED_DENO}") console.log("path=" + Deno.execPath())`;
/** How the command's advice names it. Without `-s`, npm would print its banner into a redirected output. */
const PYLOTA_INVOCATION = "npm run -s pylota-webhooks --";
const env = { DENO_NO_UPDATE_CHECK: "1", PYLOTA_INVOCATION, ...process.env };

/**
 * @param {string} command
 * @param {string[]} args
 * @returns {{ path: string | undefined, fault: string }} the executable, if the command runs the pinned Deno
 */
function locate(command, ...args) {
  const { stdout, stderr, error } = spawnSync(command, [...args, "eval", "--no-config", PRINT_PATH], {
    env: { ...env, OTEL_DENO: "false" },
    encoding: "utf8",
    timeout: DOWNLOAD_MS,
  });
  return { path: /^path=(.+)$/m.exec(stdout ?? "")?.[1], fault: error?.message ?? stderr };
}

// npm keeps an option that lacks the `--` before it. Without this one, a restored copy would send webhooks.
if (env.npm_config_deliveries !== undefined) env.PM_DELIVERIES = "off";

const onPath = locate("deno");
const { path, fault } = onPath.path
  ? onPath
  : locate("npx", "--yes", "--prefer-offline", `--package=deno@${PINNED_DENO}`, "--", "deno");
if (path === undefined) {
  console.error(
    `Cannot get deno@${PINNED_DENO} from npm. Check the network, or install that Deno.\n${fault}`,
  );
  process.exit(1);
}

for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(signal, () => task.kill(signal));
const task = spawn(path, ["task", "--quiet", ...process.argv.slice(2)], {
  env: { ...env, PATH: [env.PATH, dirname(path)].join(delimiter) },
  stdio: "inherit",
});
task.on("exit", (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));
