/** The unit of ops/, as systemd judges it. Needs `systemd-analyze`: apt-get install systemd. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { isNotInstalled, runProgram } from "../../../support/within.ts";

const UNIT = fileURLToPath(new URL("../../../../ops/pylota-webhooks.service", import.meta.url));

async function analyze(...args: string[]) {
  const { code, stdout, stderr } = await runProgram("systemd-analyze", args);
  return { code, lines: (stdout + stderr).split("\n") };
}

const ignore = await analyze("--version").then(() => false, (error) => {
  if (isNotInstalled(error)) return true;
  throw error;
});

Deno.test("ops: systemd accepts the unit, and its judgement of the exposure is OK", { ignore }, async () => {
  const verified = await analyze("verify", UNIT);
  const about = verified.lines.filter((line) => line.includes("pylota-webhooks.service"));
  // That the program is not installed where the unit looks for it says nothing of the unit.
  assert.deepEqual(about.filter((line) => !line.includes("is not executable")), []);
  const judged = await analyze("security", "--offline=true", "--threshold=20", UNIT);
  assert.equal(judged.code, 0, judged.lines.slice(-3).join("\n"));
});
