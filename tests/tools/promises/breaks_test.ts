/** Each invariant of ARCHITECTURE.md, and each name that others look for, stands in the name of a test. */
import assert from "node:assert/strict";
import { BREAKS } from "../../../tools/promises/breaks.ts";

const NAMES = [
  "outbox_at_least_once",
  "sequence_strictly_increases",
  "standard_webhooks_vectors",
  "rotation_two_signatures",
  "aes_gcm_round_trip_and_aad",
  "ssrf_ranges",
  "ssrf_url_rules",
  "no_redirects_and_caps",
  "j4_retry_schedule",
  "disable_on_410",
  "j13_held_while_partner_suspended",
  "j15_partner_scope_filter",
  "disable_after_100_failures_24h",
  "replay_by_ids_and_window",
  "notifier_handoff_never_blocks",
  "identity_key_events",
  "filters",
  "payload_text_cap",
  "deleted_identity_event_unavailable",
  "no_content_in_logs",
];

const TESTS = new URL("../../", import.meta.url);

/** The names given to `Deno.test` or to `test` of `node:test` in a source, with those in an object's `name`. */
const namesIn = (source: string): string[] =>
  [...source.matchAll(/(?:Deno\.|^ *)test\(\s*(?:\{\s*name:\s*)?(["'`])((?:\\.|(?!\1)[^\\])*)\1/gm)].map((
    found,
  ) => found[2]!);

async function* sources(folder: URL): AsyncGenerator<string> {
  for await (const entry of Deno.readDir(folder)) {
    if (entry.isDirectory) yield* sources(new URL(`${entry.name}/`, folder));
    else if (/_test\.tsx?$/.test(entry.name)) yield await Deno.readTextFile(new URL(entry.name, folder));
  }
}

const TEST_NAMES = (await Array.fromAsync(sources(TESTS))).flatMap(namesIn);

const withoutTest = (names: string[]): string[] =>
  names.filter((name) => !TEST_NAMES.some((test) => new RegExp(`(^|\\W)${name}(\\W|$)`).test(test)));

Deno.test("names: each name that others look for stands in the name of a test", () => {
  assert.ok(TEST_NAMES.length > 200, `${TEST_NAMES.length} tests found`);
  assert.deepEqual(withoutTest(NAMES), []);
});

Deno.test("names: each invariant of ARCHITECTURE.md has a test named after it, and a break", async () => {
  const page = await Deno.readTextFile(new URL("../../../ARCHITECTURE.md", TESTS));
  const invariants = [...page.matchAll(/^- \*\*([A-Z]\d+)\*\*/gm)].map(([, name]) => name!);
  assert.deepEqual(withoutTest(invariants), []);
  assert.deepEqual(new Set(BREAKS.map(({ invariant }) => invariant)), new Set(invariants));
});
