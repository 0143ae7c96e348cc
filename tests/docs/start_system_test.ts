/**
 * From a clone with an empty cache to a verified webhook: by the README, and by the quick start. Both begin with the
 * same command, so they share one service.
 */
import assert from "node:assert/strict";
import { makePlace } from "../e2e/process/support/process.ts";
import { needsPython } from "../support/python.ts";
import { eventually } from "../support/within.ts";
import { program } from "./support/blocks.ts";
import { LANGUAGES, sendOwnEvent, startLine } from "./support/quick_start.ts";
import { commandsOf } from "./support/readme.ts";
import { type Running, startClone } from "./support/terminal.ts";

Deno.test("docs: the README and the quick start lead from a clone to a verified webhook", async (t) => {
  const [dev, test] = await commandsOf("Try it");
  assert.deepEqual([dev, test], ["npm run dev", "npm test"]);
  assert.equal(await startLine(), dev, "the quick start begins as the README does");
  await using place = await makePlace();
  await using service = await startClone(place, dev!);

  await eventually(
    "the example arrives",
    () => /^✓ verified {2}order\.paid .*42\.50/m.test(service.output()),
  );
  await t.step("README.md", () => runPrintedCurl(service));
  for (const language of LANGUAGES) {
    const fn = () => sendOwnEvent(language, service, place.folder);
    await t.step({ ...language === "Python" ? needsPython(language, "ensurepip") : { name: language }, fn });
  }
});

async function runPrintedCurl({ greeting, url }: Running): Promise<void> {
  const caused = await program("sh", ["-c", /^curl .*$/m.exec(greeting)![0]]);
  assert.equal(caused!.code, 0, caused!.text);
  const { id } = JSON.parse(caused!.stdout).event;
  await eventually("the delivery is there, verified", async () => {
    const response = await fetch(`${url}/dev/receiver`, { headers: { accept: "application/json" } });
    const { data } = await response.json();
    return data.some((row: { webhook_id: string; verified: boolean }) =>
      row.webhook_id === id && row.verified
    );
  });
}
