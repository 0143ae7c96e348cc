/** The Drizzle example's configuration keeps `drizzle-kit push` away from the outbox. */
import assert from "node:assert/strict";
import { cp } from "node:fs/promises";
import { Connection } from "../../../lib/postgres/connection.ts";
import { postgresPorts } from "../../../runtimes/deno/sockets.ts";
import { hasNode, requireNode } from "../../../tools/test/nodes.ts";
import { makeMachine } from "../../e2e/install/machine.ts";
import { inFolder } from "../../support/folder.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";

const VERSION = "1.0.0-rc.6";

Deno.test("examples: drizzle-kit 1.0 pushes the shop's tables and leaves the outbox alone", {
  ignore: whyNoPostgres !== null || !hasNode(),
}, () =>
  inFolder(async (folder) => {
    await using server = await PgServer.start();
    const DATABASE_URL = server.url("postgres"), db = await Connection.open(DATABASE_URL, postgresPorts);
    try {
      await db.run(await Deno.readTextFile(new URL("../../../lib/postgres/outbox.sql", import.meta.url)));
      await db.run("select pylota.emit('customer_42', 'order-1', 'order.paid', '{}')");
      const machine = await makeMachine(folder, { node: requireNode().path });
      await cp(new URL("../../../examples/postgres/drizzle", import.meta.url), machine.home, {
        recursive: true,
      });
      await machine.expect("npm", ["install", `drizzle-kit@${VERSION}`, `drizzle-orm@${VERSION}`]);
      await machine.expect("npx", ["drizzle-kit", "push"], { DATABASE_URL });
      assert.deepEqual(await db.rows("select id from orders"), []);
      assert.deepEqual(await db.rows("select owner from pylota.outbox"), [{ owner: "order-1" }]);
    } finally {
      db.close();
    }
  }));
