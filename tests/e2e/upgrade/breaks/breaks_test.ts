import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { ROOT } from "../../../support/runtime.ts";
import { unexplained, unjustified } from "./accept.ts";
import { BREAKS } from "./list.ts";

const listed = (fields) => ({
  ...{ release: "1.0.0", seenIn: "behaviour", call: /a call/, what: /./ },
  ...{ gain: "No event is lost.", upgradeStep: "Add `--yes` to scripts that delete.", ...fields },
});

const CHANGELOG = `# Changelog

## Unreleased

**Before you upgrade**

- Add \`--yes\` to scripts
  that delete.

**Added**

- Polling endpoints.

## 1.0.0 - 2027-01-08

**Before you upgrade**

- Make a backup.

## 0.9.0 - 2026-12-01
`;

Deno.test("breaks: each listed one has a gain, and its upgrade step in the changelog", () => {
  assert.deepEqual(unjustified(BREAKS, readFileSync(`${ROOT}CHANGELOG.md`, "utf8")), []);
});

Deno.test("breaks: one explains only its own difference, and must explain one", () => {
  const found = [{ call: "a call", what: "a: 1 became 2" }, { call: "a call", what: "b: 1 became 2" }];
  assert.deepEqual(unexplained(found, [listed({ what: /[ab]:/ })]), []);
  assert.match(unexplained(found, [listed({ what: /a:/ })]).join(), /^a call\s+b: 1 became 2$/);
  assert.equal(unexplained(found, [listed({ call: /another call/ })]).length, 3);
  assert.match(unexplained([], [listed({})]).join(), /explains no difference/);
});

Deno.test("breaks: the upgrade step counts only under Before you upgrade, in the release after the break's", () => {
  for (
    const [fields, isAccepted, reason] of [
      [{}, true, "a wrapped line is the same sentence"],
      [{ release: "0.9.0", upgradeStep: "Make a backup." }, true, "its release has been cut since"],
      [{ upgradeStep: "Make a backup." }, false, "the step is an earlier release's"],
      [{ upgradeStep: "Polling endpoints." }, false, "the sentence is under another heading"],
      [{ upgradeStep: "" }, false, "there is no step"],
      [{ gain: " " }, false, "there is no gain"],
      [{ release: "3.0.0" }, false, "there is no such release"],
    ]
  ) assert.equal(unjustified([listed(fields)], CHANGELOG).length, isAccepted ? 0 : 1, reason);
});
