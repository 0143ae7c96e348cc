/** Follows the quick start from an empty folder to one's own event. The commands are those of the page, as they stand. */
import assert from "node:assert/strict";
import { BUILD_PATIENCE_MS, eventually } from "../../support/within.ts";
import { blocksOf, program, ROOT } from "./blocks.ts";
import type { Running } from "./terminal.ts";

const PAGE = "docs/start/quick-start.md", SHOWN = '✓ verified  ticket.sold  {"seat":"A7"}';

/** In the order of the page's blocks, after the one that starts the service. */
export const LANGUAGES = ["Node", "Python", "Deno"];

/** The page's first command, which starts the service, in its form for a clone. */
export const startLine = async (): Promise<string> =>
  (await blocksOf(PAGE))[0]!.code.trim().replace(/^pylota-webhooks dev$/, "npm run dev");

/** Runs a language's commands in a new folder below `parent`, until the service shows one more verified event. */
export async function sendOwnEvent(language: string, service: Running, parent: string): Promise<void> {
  assert.ok((await Deno.readTextFile(ROOT + PAGE)).includes(SHOWN), "the page says what is shown");
  const blocks = (await blocksOf(PAGE)).slice(1);
  assert.equal(blocks.length, LANGUAGES.length);
  const exported = service.greeting.match(/^export .*$/gm)!;
  const shown = () => service.output().split(SHOWN).length, before = shown();
  const cwd = await Deno.makeTempDir({ dir: parent, prefix: "empty" });
  const stdin = [...exported, blocks[LANGUAGES.indexOf(language)]!.code].join("\n");
  const ran = await program("sh", ["-eu"], { cwd, stdin, patienceMs: BUILD_PATIENCE_MS });
  assert.equal(ran!.code, 0, ran!.text);
  await eventually("the webhook is on screen", () => shown() > before);
}
