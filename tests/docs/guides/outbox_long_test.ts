/** The outbox code of the Go and Java guides on PostgreSQL. Each program installs the outbox through its own driver. */
import assert from "node:assert/strict";
import { installSql } from "../../../cli/commands/outbox.ts";
import { makePlace } from "../../e2e/process/support/process.ts";
import { runTool } from "../../support/toolchains.ts";
import { buildGo, buildSpring, codeWith, needsPostgresAnd, openShop, SPRING_BOOTS } from "./support.ts";

const fixture = (name: string): Promise<string> =>
  Deno.readTextFile(new URL(`fixtures/${name}`, import.meta.url));

/** Runs a program that pays order 1001, and fails to pay order 1002. */
async function assertPays([program, ...args]: [string, ...string[]], events: string[]): Promise<void> {
  using shop = await openShop();
  const { host, pathname, username } = new URL(shop.url);
  const env = {
    OUTBOX_SQL: installSql({}),
    DATABASE_URL: shop.url,
    SPRING_DATASOURCE_URL: `jdbc:postgresql://${host}${pathname}?user=${username}`,
    SPRING_MAIN_WEBAPPLICATIONTYPE: "none",
  };
  const { code, stdout, stderr } = await runTool(program, args, { env });
  assert.equal(code, 0, stdout + stderr);
  assert.deepEqual(await shop.events(), events);
  assert.deepEqual(await shop.connection.rows("select id from orders where state = 'paid'"), [{
    id: "1001",
  }]);
}

Deno.test(
  needsPostgresAnd("go", "O1: pgx emits with an integer owner, and a rollback leaves no event"),
  async () => {
    await using place = await makePlace();
    const files = {
      "pay.go": await codeWith("examples/postgres/README.md", "pgx.Tx"),
      "main.go": await fixture("pay.go"),
    };
    await assertPays(await buildGo(place.folder, files), [
      'customer_42 1001 {"amount":"42.50","order_id":1001}',
      "exec 7 {}",
      "simple protocol 7 {}",
    ]);
  },
);

for (const boot of SPRING_BOOTS) {
  Deno.test(
    needsPostgresAnd("java", `O1: Spring Boot ${boot} emits, and rolls back when Jackson throws`),
    async () => {
      await using place = await makePlace();
      const classes = {
        Payments: await codeWith("examples/postgres/README.md", "class Payments"),
        Main: await fixture("Main.java"),
      };
      await assertPays(await buildSpring(place.folder, boot, classes), [
        'customer_42 1001 {"order_id":1001,"amount":42.50}',
      ]);
    },
  );
}
