/**
 * The package on a Node that is too old for it: starts the package's Deno bundle with the permissions of
 * `deno task start`, forwards signals, and ends as it does. This runs on Node 18.
 */
import { spawn } from "node:child_process";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { addVariables, checkNodeEnvFiles, readEnvFiles, takeEnvFiles } from "../../cli/env_file.ts";
import { packageInvocation } from "../../cli/invocation.ts";
import { PROGRAM, SECRET_VARIABLE, TARGET_VARIABLE } from "../../cli/names.ts";
import { OperatorError } from "../../lib/errors.ts";
import { type Launch, LAUNCH_VARIABLE } from "../../cli/launch.ts";
import { wantsExport } from "../shared/otlp_settings.ts";
import { denoFlags } from "./deno_flags.ts";
import { findDeno } from "./find_deno.ts";

const BUNDLE = fileURLToPath(new URL("../deno/main.js", import.meta.url));
const FORWARDED = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
const DEFAULTS = {
  DENO_NO_UPDATE_CHECK: "1",
  DENO_NO_PACKAGE_JSON: "1",
  OTEL_EXPORTER_OTLP_TIMEOUT: "1000", // as in ops/defaults.env
};

function start(): void {
  checkNodeEnvFiles(process.execArgv);
  // The files are read here, so that Deno starts with the variables that it reads itself.
  const { paths, rest } = takeEnvFiles(process.argv.slice(2)), env = { ...process.env };
  const { variables, assignments } = readEnvFiles(paths);
  addVariables({ ...DEFAULTS, ...variables }, env);
  // As on Node. The output of other commands may hold a key, and Deno would export it as a log line.
  env.OTEL_DENO = String(["serve", "dev"].includes(rest[0] ?? "") && wantsExport(env));
  const deno = findDeno(env);
  console.error(
    `${PROGRAM}: Node ${process.versions.node} is older than 24.15, so this runs on ` +
      `Deno ${deno.version} from ${deno.from}.`,
  );
  const names = Object.keys(env).filter((name) => name.startsWith("PM_"));
  // The size of a variable is limited, so only the lines that a command may have to report are passed on.
  const notable = Object.entries(assignments).filter(([name, { value, fault, warnings }]) =>
    TARGET_VARIABLE.test(name) ||
    SECRET_VARIABLE.test(name) && (fault !== null || warnings.length > 0 || env[name] !== value)
  );
  const launch: Launch = {
    pid: process.pid,
    invocation: packageInvocation(process.argv[1]!, process.cwd),
    names,
    assignments: Object.fromEntries(notable),
  };
  for (const signal of FORWARDED) process.on(signal, () => child.kill(signal));
  const child = spawn(deno.path, ["run", ...denoFlags(), BUNDLE, ...rest], {
    env: { ...env, [LAUNCH_VARIABLE]: JSON.stringify(launch) },
    stdio: "inherit",
  });
  child.on("error", (error) => fail(`Cannot start ${deno.path}: ${error.message}.`));
  child.on("exit", (code, signal) => {
    process.exitCode = code ?? 1;
    if (signal === null) return;
    process.removeAllListeners(signal);
    process.kill(process.pid, signal);
  });
}

function fail(message: string): void {
  console.error(`${PROGRAM}: ${message}`);
  process.exitCode = 1;
}

try {
  start();
} catch (error) {
  if (!(error instanceof OperatorError)) throw error;
  fail(error.message);
}
