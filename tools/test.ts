/**
 * Runs one tier of tests: `tools/test.ts fast|system|long|coverage [paths and flags of deno test]`.
 *
 * A file's tier is in its name: `x_test.ts`, `x_system_test.ts` or `x_long_test.ts`. `coverage` is the fast tier
 * with a report. `test/plan.ts` decides which commands run; this file runs them. `test_node.ts` runs tests against Node.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { constants, tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { pathWithTools } from "./test/cache.ts";
import { envWithoutSettings } from "./test/environment.ts";
import { isMode, plan } from "./test/plan.ts";
import { ROOT, testFiles } from "./test/project_files.ts";

async function main([mode = "", ...args]: string[], scratch: string): Promise<number> {
  if (!isMode(mode)) {
    console.error(`Cannot run the tier "${mode}": it is one of fast, system, long and coverage.`);
    return 2;
  }
  const planned = plan(mode, args, {
    root: ROOT,
    files: testFiles(),
    read: (file) => readFileSync(ROOT + file, "utf8"),
    cores: navigator.hardwareConcurrency,
    scratch,
  });
  if (planned.kind === "refused") {
    console.error(planned.reason);
    return 2;
  }
  for (const [path, files] of planned.modules) {
    const imports = files.map((file) => `import ${JSON.stringify(pathToFileURL(ROOT + file))};\n`);
    writeFileSync(path, imports.join(""));
  }
  const env = {
    ...envWithoutSettings(),
    DENO_JOBS: Deno.env.get("DENO_JOBS") ?? String(planned.workers),
    TEST_QUICK: planned.isQuick ? "1" : "0",
    TEST_SAMPLE: planned.isSampled ? "1" : "0",
    PATH: pathWithTools(),
    DENO_NO_UPDATE_CHECK: "1", // or each Deno that a test starts would look up its download server
  };
  let failed = false, stoppedCode = 0, running: Deno.ChildProcess | null = null;
  // A signal to this process alone would otherwise leave the tests running.
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    Deno.addSignalListener(signal, () => {
      stoppedCode = 128 + constants.signals[signal];
      running?.kill(signal);
    });
  }
  for (const args of planned.commands) {
    running = new Deno.Command(Deno.execPath(), { args, cwd: ROOT, clearEnv: true, env }).spawn();
    const { success } = await running.status;
    running = null;
    if (stoppedCode !== 0) return stoppedCode;
    failed ||= !success;
  }
  return failed ? 1 : 0;
}

if (import.meta.main) {
  const scratch = mkdtempSync(join(tmpdir(), "pm-"));
  Deno.exit(await main(Deno.args, scratch).finally(() => rmSync(scratch, { recursive: true })));
}
