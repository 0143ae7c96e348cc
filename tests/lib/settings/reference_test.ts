/** The settings reference and `.env.example` say what the settings' table says, and that is true. */
import assert from "node:assert/strict";
import { IDLE_TIMEOUT_MS } from "../../../lib/listen/limits.ts";
import { VARIABLE_NAMES } from "../../../lib/settings/known_variables.ts";
import { GROUPS } from "../../../lib/settings/descriptions/all.ts";
import { parseConfig } from "../../support/settings.ts";
import { settingsFiles, settingsOf } from "../../../tools/settings.ts";

const SETTINGS = GROUPS.flatMap(settingsOf);

Deno.test("settings reference: every variable is described once", () => {
  assert.deepEqual(
    SETTINGS.map(({ name }) => name).sort(),
    VARIABLE_NAMES.toSorted(),
  );
});

Deno.test("settings reference: docs/reference/settings.md and .env.example are up to date", async () => {
  for (const [path, text] of Object.entries(await settingsFiles())) {
    const committed = await Deno.readTextFile(new URL(`../../../${path}`, import.meta.url));
    assert.ok(committed === text, `${path} is out of date: run deno task settings`);
  }
});

Deno.test("settings reference: setting a variable to its documented default changes nothing", () => {
  const effective = (env: Record<string, string>) => {
    const config = parseConfig(env);
    return { ...config, idleTimeoutMs: config.idleTimeoutMs ?? IDLE_TIMEOUT_MS };
  };
  for (const setting of SETTINGS.filter((setting) => "default" in setting)) {
    assert.deepEqual(effective({ [setting.name]: String(setting.default) }), effective({}), setting.name);
  }
});
