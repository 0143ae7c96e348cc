/** Generated types check an event's headers and older forms. */
import assert from "node:assert/strict";
import { pythonModule } from "../../../cli/types/python.ts";
import { withDocumentedSchemas } from "../../../cli/types/registry.ts";
import { typescriptModule } from "../../../cli/types/typescript.ts";
import { inFolder } from "../../support/folder.ts";
import { ROOT } from "../../support/runtime.ts";
import { needsToolchain, OLDEST_PYTHON, runCommands } from "../../support/toolchains.ts";
import { runProgram } from "../../support/within.ts";

const order = (type: string): object => ({
  type: "object",
  properties: { total: { type }, parent: { $ref: "#" } },
  required: ["total"],
});
const plain = { description: "", example: null, schema: order("integer") };
const DEFINED = new Map(Object.entries({
  paid: { ...plain, schemas: { "2026-04": order("string"), v1: order("boolean") } },
  "paid.v1": plain,
}));
const TYPES = withDocumentedSchemas(DEFINED, ["v1", "2026-04", "2026-10", "2027"]);

const CALLS: [type: string, option: string, value: string, isValid: boolean][] = [
  ["paid", "versions", '{"2026-04": {"total": "1", "parent": {"total": "2"}}, "2026-10": 1}', true],
  ["paid", "versions", '{"2026-04": {"total": 1}}', false],
  ["paid", "versions", '{"2026-05": 1}', false],
  ["paid", "versions", '{"2027": 1}', false],
  ["paid.v1", "versions", '{"2026-04": 1}', true],
  ["paid", "headers", '{"X-Shop": "7"}', true],
  ["paid", "headers", '{"X-Shop": 7}', false],
];

Deno.test("types generate: TypeScript checks headers and older forms, whose types take no other's name", () =>
  inFolder(async (cwd) => {
    const module = typescriptModule(TYPES);
    assert.ok(module.startsWith(typescriptModule(DEFINED)));
    // The directive is the assertion: the check fails if an invalid call compiles.
    const calls = CALLS.flatMap(([type, option, value, isValid]) =>
      [
        ...["hooks.send", "outbox.emit"].map((send) =>
          `${send}("a", "${type}", data, { ${option}: ${value} });`
        ),
        `hooks.sendBatch([{ type: "${type}", data, ${option}: ${value} }]);`,
      ].map((call) => isValid ? call : `// @ts-expect-error\n${call}`)
    );
    await Deno.writeTextFile(
      `${cwd}/events.ts`,
      `${module}
      import type { Pylota } from "${ROOT}clients/js/index.js";
      import type { Outbox } from "${ROOT}clients/js/durable_object.js";
      import type { RecordingPylota } from "${ROOT}clients/js/testing.js";
      declare const hooks: RecordingPylota<EventData, EventVersions>, outbox: Outbox<EventData, EventVersions>, data: PaidV1;
      export const unversioned: Pylota<EventData> = hooks;
      export const send = <T extends EventType>(type: T, data: EventData[T]) => unversioned.send("a", type, data, { versions: { v1: 1 } });
      ${calls.join("\n")}`,
    );
    const ran = await runProgram(Deno.execPath(), ["check", "--no-config", "events.ts"], { cwd });
    assert.equal(ran.code, 0, ran.stderr);
  }));

Deno.test(
  needsToolchain("types generate: Python's clients check headers and older forms", "python"),
  () =>
    inFolder(async (cwd) => {
      // Strict mypy reports a comment that ignores no error.
      const calls = CALLS.flatMap(([type, option, value, isValid]) =>
        [
          `hooks.send("a", "${type}", {"total": 1}, ${option}=${value})`,
          `hooks.send_batch([{"type": "${type}", "data": {"total": 1}, "${option}": ${value}}])`,
        ].map((call) => `    ${call}${isValid ? "" : "  # type: ignore"}\n`)
      );
      const code = `${pythonModule(TYPES, { client: true })}\ndef use(hooks: Pylota) -> None:\n${
        calls.join("")
      }`;
      await Deno.writeTextFile(`${cwd}/events.py`, code);
      const env = { PYTHONPATH: `${ROOT}clients/python` };
      await runCommands(`${OLDEST_PYTHON} events.py; mypy --strict events.py`, {
        cwd,
        env,
      });
    }),
);
