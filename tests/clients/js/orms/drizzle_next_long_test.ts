/** The Drizzle example on the release candidate of version 1.0, whose `drizzle-kit push` manages every schema. */
import assert from "node:assert/strict";
import { inExample, needsExample } from "./example.ts";

const VERSION = "1.0.0-rc.6";

Deno.test(
  await needsExample("drizzle", "Drizzle 1.0 migrates, emits and tests, and push leaves the outbox alone"),
  () =>
    inExample("drizzle", async ({ db, block, run, test, check }) => {
      await run(`npm install ./*.tgz drizzle-kit@${VERSION} drizzle-orm@${VERSION}`, {
        npm_config_offline: "false",
        npm_config_prefer_offline: "true",
      });
      await run(
        block("drizzle-kit migrate").replace(
          "drizzle/0001_outbox.sql",
          "$(ls drizzle/*_outbox/migration.sql)",
        ),
      );
      await test();
      await db.run("drop table orders");
      await run("npx drizzle-kit push");
      assert.deepEqual(await db.rows("select id from orders"), []);
      assert.deepEqual(await db.rows("select owner from pylota.outbox"), [{ owner: "order-1001" }]);
      await check("drizzle.ts", "commonjs.cts");
    }),
);
