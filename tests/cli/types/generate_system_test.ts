/** Generated modules are valid for every name and description. */
import assert from "node:assert/strict";
import type { Definitions } from "../../../cli/types/definition.ts";
import { pythonModule } from "../../../cli/types/python.ts";
import { typescriptModule } from "../../../cli/types/typescript.ts";
import { inFolder } from "../../support/folder.ts";
import { needsPython, python, typeCheck } from "../../support/python.ts";
import { AWKWARD_NAMES, REAL_NAMES } from "../../support/type_names.ts";
import { runProgram } from "../../support/within.ts";

const RESERVED =
  "class None true array record object string list any typed_dict event_type event.data - _ ...";
const NAMES = [
  "order_paid",
  "Order/Paid",
  ...REAL_NAMES,
  ...AWKWARD_NAMES,
  ...RESERVED.split(" "),
  "order.paid",
];
const DESCRIPTIONS = ["@ts-expect-error", "type: the kind", "type: ignore", 'ends with \\ and "', "*/ x /*"];

const TYPES: Definitions = new Map(NAMES.map((name, i) => {
  const description = DESCRIPTIONS[i % DESCRIPTIONS.length]!;
  const properties = {
    of: { const: name, description },
    str: { type: "array", items: { type: "string" } },
    map: { type: "object" },
  };
  return [name, { description, schema: { properties, required: ["of"] }, example: null }];
}));

Deno.test("types generate: TypeScript compiles for every name, and order.paid keeps OrderPaid", async () => {
  await inFolder(async (folder) => {
    const uses = NAMES.map((name, i) =>
      `export const v${i}: WebhookEvent<"${name}">["data"] = { of: "${name}", str: ["a"], map: {} };\n`
    );
    const code = `${typescriptModule(TYPES)}${
      uses.join("")
    }export const paid: OrderPaid = { of: "order.paid" };\n`;
    await Deno.writeTextFile(`${folder}/events.ts`, code);
    const ran = await runProgram(Deno.execPath(), ["check", "--no-config", "events.ts"], { cwd: folder });
    assert.equal(ran.code, 0, ran.stderr);
    assert.match(code, /"PAYMENT\.CAPTURE\.COMPLETED": PaymentCaptureCompleted;/);
  });
});

Deno.test(
  needsPython("types generate: Python runs for every name, and order.paid keeps OrderPaid", "mypy"),
  async () => {
    await inFolder(async (folder) => {
      const path = `${folder}/events.py`;
      await Deno.writeTextFile(path, `${pythonModule(TYPES)}paid: OrderPaid = {"of": "order.paid"}\n`);
      const [ran, checked] = await Promise.all([python([path]), typeCheck(path)]);
      assert.deepEqual([ran.code, checked.lines], [0, []], ran.stderr + checked.text);
    });
  },
);
