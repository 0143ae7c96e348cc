/** The Drizzle example by the commands of its README, and the client on pg, postgres.js, Drizzle over both, and Knex. */
import { inExample, needsExample } from "./example.ts";

Deno.test(
  await needsExample("drizzle", "Drizzle migrates, emits and tests"),
  (t) =>
    inExample("drizzle", async ({ block, run, test, check }) => {
      await run(block("npm install") + block("drizzle-kit migrate"));
      await t.step("the event exists if and only if its transaction commits", test);
      await t.step(
        "every driver fits, in ES modules and CommonJS",
        () => check("drizzle.ts", "knex.ts", "commonjs.cts"),
      );
    }),
);
