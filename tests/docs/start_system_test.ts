/**
 * Follows each quick start from an empty folder to one's own event, verified on screen. The commands are those of the
 * guide, as they stand there.
 */
import assert from "node:assert/strict";
import { makePlace } from "../process/support/process.ts";
import { eventually } from "../support/within.ts";
import { blocksOf, program, ROOT } from "./support/blocks.ts";
import { startClone } from "./support/terminal.ts";

/** Machine time: other tests run beside this one. */
const TO_OWN_EVENT_MS = 60_000;
const PATIENCE_MS = 4 * TO_OWN_EVENT_MS;
const SHOWN = '✓ verified  ticket.sold  {"seat":"A7"}';

Deno.test("docs: each quick start leads from an empty folder to an own event, verified, within a minute", async (t) => {
  for (const language of ["node", "python", "deno"]) {
    await t.step(language, () => follow(`docs/start-${language}.md`));
  }
});

async function follow(guide: string): Promise<void> {
  assert.ok((await Deno.readTextFile(ROOT + guide)).includes(SHOWN), "the guide says what is shown");
  const [start, ...own] = (await blocksOf(guide)).map(({ code }) => code);
  await using place = await makePlace();
  const cwd = `${place.folder}/empty`;
  await Deno.mkdir(cwd);
  const at = performance.now();

  await using service = await startClone(place, start!.trim(), PATIENCE_MS);
  const exported = service.greeting.match(/^export .*$/gm)!.join("\n");
  // `times` ends with what the commands have computed: 0m1.25s 0m0.50s
  const ran = await program("sh", ["-eu"], { cwd, stdin: [exported, ...own, "times"].join("\n") });
  assert.equal(ran!.code, 0, ran!.text);
  await eventually("the webhook is on screen", () => service.output().includes(SHOWN));

  const times = [...ran!.stdout.trim().split("\n").at(-1)!.matchAll(/(\d+)m([\d.]+)s/g)];
  const commandsMs = times.reduce(
    (sum, [, minutes, seconds]) => sum + (60 * +minutes! + +seconds!) * 1_000,
    0,
  );
  const ms = Math.round(service.computedMs() + commandsMs);
  console.log({ [guide]: `${ms} ms of machine time`, passed_ms: Math.round(performance.now() - at) });
  assert.ok(commandsMs > 0 && ms <= TO_OWN_EVENT_MS, `${ms} ms`);
}
