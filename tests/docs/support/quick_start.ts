/** Follows a quick start from an empty folder to one's own event. The commands are those of the guide, as they stand. */
import assert from "node:assert/strict";
import { BUILD_PATIENCE_MS, eventually } from "../../support/within.ts";
import { blocksOf, program, ROOT } from "./blocks.ts";
import type { Running } from "./terminal.ts";

export const QUICK_STARTS = ["docs/start/node.md", "docs/start/python.md", "docs/start/deno.md"];
const SHOWN = '✓ verified  ticket.sold  {"seat":"A7"}';

/** The guide's first command, which starts the service, in its form for a clone. */
export const startLineOf = async (guide: string): Promise<string> =>
  (await blocksOf(guide))[0]!.code.trim().replace(/^pylota-webhooks dev$/, "npm run dev");

/** Runs the guide's other commands in a new folder below `parent`, until the service shows one more verified event. */
export async function sendOwnEvent(guide: string, service: Running, parent: string): Promise<void> {
  assert.ok((await Deno.readTextFile(ROOT + guide)).includes(SHOWN), "the guide says what is shown");
  const own = (await blocksOf(guide)).slice(1).map(({ code }) => code);
  const exported = service.greeting.match(/^export .*$/gm)!;
  const shown = () => service.output().split(SHOWN).length, before = shown();
  const cwd = await Deno.makeTempDir({ dir: parent, prefix: "empty" });
  const stdin = [...exported, ...own].join("\n");
  const ran = await program("sh", ["-eu"], { cwd, stdin, patienceMs: BUILD_PATIENCE_MS });
  assert.equal(ran!.code, 0, ran!.text);
  await eventually("the webhook is on screen", () => shown() > before);
}
