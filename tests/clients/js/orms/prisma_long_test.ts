/** The Prisma examples by the commands of their READMEs, and the client on both versions. */
import assert from "node:assert/strict";
import { type Example, inExample, needsExample } from "./example.ts";

/** How many events these lines commit, inside a transaction `tx`. */
async function eventsOf(lines: string, method: string, { folder, db, run }: Example): Promise<number> {
  await db.run("delete from pylota.outbox");
  const program =
    `import { db } from "./shop.ts"; await db.${method}(async (tx) => { ${lines} }); process.exit();`;
  await Deno.writeTextFile(`${folder}/raw.js`, program);
  await run("node raw.js");
  return (await db.rows("select id from pylota.outbox")).length;
}

Deno.test(
  await needsExample("prisma7", "Prisma 7 migrates, emits and tests"),
  (t) =>
    inExample("prisma7", async (example) => {
      const { db, block, run, test, check } = example;
      await run(block("npm install") + block("outbox install"));
      await db.run(await run("cat prisma/migrations/*/migration.sql"));
      await t.step("the event exists if and only if its transaction commits", test);
      await t.step("the README's warning is true", async () => {
        assert.equal(await eventsOf(block("$executeRaw"), "$transaction", example), 0);
        assert.equal(await eventsOf(`await ${block("$executeRaw")}`, "$transaction", example), 1);
      });
      await t.step("its client and transaction fit", () => check("prisma7.ts"));
    }),
);

Deno.test(
  await needsExample("prisma8", "Prisma 8 migrates, emits and tests"),
  (t) =>
    inExample("prisma8", async (example) => {
      const { db, block, run, test, check } = example;
      await run(block("npm install") + block("migration plan"));
      const path = (await run('ls "$PWD"/migrations/app/*/migration.ts')).trim();
      const planned = await Deno.readTextFile(path);
      await Deno.writeTextFile(
        path,
        planned.replace("return [", "$& installOutbox(),") + block("installOutbox"),
      );
      await run(block("db migrate"));
      await t.step("the event exists if and only if its transaction commits", test);
      await t.step("Prisma leaves the outbox alone", async () => {
        await run("node prisma.js db verify --strict");
        await run("sed -i 's/^  state .*/&\\n  note String?/' contract.prisma; node prisma.js contract emit");
        await run("node prisma.js db update");
        const rows = await db.rows("select note, owner from orders, pylota.outbox");
        assert.deepEqual(rows, [{ note: null, owner: "order-1001" }]);
      });
      await t.step("the README's warning is true", async () => {
        assert.equal(await eventsOf(block("await tx.raw.sql"), "transaction", example), 0);
        assert.equal(await eventsOf(block("tx.execute"), "transaction", example), 1);
      });
      await t.step("its client and transaction fit", () => check("prisma8.ts"));
    }),
);
