/** Replacing an event type warns of what it erases, in the API and in the commands. */
import assert from "node:assert/strict";
import type { Json } from "../../routes/api/support.ts";
import { withOperator } from "./support.ts";

const PATH = "/v1/event-types/order.paid";
const WHOLE = {
  description: "An order was paid.",
  schema: { type: "object" },
  example: { total: 1 },
  group: "orders",
  feature_flags: ["beta"],
  schemas: { 1: { type: "object" }, 2: { type: "object" } },
};

const erasedIn = ({ warnings = [] }: Json): string[] =>
  warnings.filter(({ message }: Json) => message.includes("is erased")).map(({ path }: Json) => path);

Deno.test(
  "types: a PUT names each field that it erases, and none that it keeps or changes",
  withOperator(async (o) => {
    assert.equal((await o.call("PUT", PATH, WHOLE)).warnings, undefined);
    const cases: [Json, string[]][] = [
      [{}, []],
      [{ description: "Paid.", schema: { required: ["total"] }, schemas: { 1: {}, 2: {}, 3: {} } }, []],
      [{ description: undefined }, ["description"]],
      [{ schema: undefined }, ["schema"]],
      [{ schema: true }, ["schema"]],
      [{ example: null, group: undefined, feature_flags: [] }, ["example", "group", "feature_flags"]],
      [{ schemas: { 2: {} } }, ["schemas.1"]],
      [{ schemas: undefined }, ["schemas.1", "schemas.2"]],
    ];
    for (const [change, erased] of cases) {
      await o.call("PUT", PATH, WHOLE);
      assert.deepEqual(erasedIn(await o.call("PUT", PATH, { ...WHOLE, ...change })), erased);
    }
    assert.equal((await o.call("PATCH", PATH, { description: "" })).warnings, undefined);
  }),
);

Deno.test(
  "types: push, config diff and config apply print what they erase, once",
  withOperator(async (o) => {
    const types = { "order.paid": { schema: WHOLE.schema } };
    for (
      const [words, file] of [["types push", types], ["config diff", { types }], ["config apply", {
        types,
      }]] as const
    ) {
      await o.call("PUT", PATH, { description: WHOLE.description, schema: WHOLE.schema });
      const { notices } = await o.run(words, file);
      assert.equal(
        notices.filter((one) => /order\.paid.*description is erased/.test(one)).length,
        1,
        `${words}: ${notices}`,
      );
    }
  }),
);
