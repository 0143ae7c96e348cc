/**
 * Golden files: `tests/golden/{name}.json` holds what was sent in each case, spread over lines for people. `UPDATE_GOLDEN=1`
 * writes them. What then differs in `git diff` is for a person to judge.
 */
import assert from "node:assert/strict";

/** @param sent compact JSON by case. Its bytes must be those of the golden file's value without white space. */
export async function golden(name: string, sent: Record<string, string>): Promise<void> {
  const file = new URL(`../golden/${name}.json`, import.meta.url);
  const cases = Object.entries(sent).map(([name, text]) => [name, JSON.parse(text)]);
  const shown = JSON.stringify(Object.fromEntries(cases), null, 2) + "\n";
  if (Deno.env.get("UPDATE_GOLDEN") === "1") {
    await Deno.mkdir(new URL(".", file), { recursive: true });
    await Deno.writeTextFile(file, shown);
  }
  try {
    assert.equal(shown, await Deno.readTextFile(file));
  } catch (error) {
    (error as Error).message +=
      `\n\nWhat is sent differs from tests/golden/${name}.json. If that is wanted, renew the files and read their diff:\n` +
      "  UPDATE_GOLDEN=1 deno task test tests/actors/event_types/built_in";
    throw error;
  }
  for (const [name, value] of cases) {
    assert.equal(sent[name], JSON.stringify(value), `${name}: no white space`);
  }
}
