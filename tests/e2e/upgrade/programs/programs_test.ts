import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { programsOf, PROJECT, VERSIONS } from "./support/programs.ts";

Deno.test("programs: each release since 0.11.0 has its programs", () => {
  assert.ok(VERSIONS.includes("0.11.0"));
  for (const file of VERSIONS.flatMap((version) => Object.values(programsOf(version)))) {
    assert.ok(existsSync(`${PROJECT}/${file}`), `${file} is missing: see docs/contributing/release.md`);
  }
});
