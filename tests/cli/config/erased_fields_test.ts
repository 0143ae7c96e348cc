/** Replacing an event type warns of what it erases, in the API and in the commands. */
import assert from "node:assert/strict";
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

Deno.test(
  "types: config diff and config apply print what they erase, once",
  withOperator(async (o) => {
    const types = { "order.paid": { schema: WHOLE.schema } };
    for (
      const [words, file] of [["config diff", { types }], ["config apply", {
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
