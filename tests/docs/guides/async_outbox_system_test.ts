/** The Alembic recipe and the SQLAlchemy helper of `examples/postgres`, on asynchronous drivers. */
import assert from "node:assert/strict";
import { installSql } from "../../../cli/commands/outbox.ts";
import { makePlace } from "../../e2e/process/support/process.ts";
import { runCommands } from "../../support/toolchains.ts";
import { ROOT } from "../support/blocks.ts";
import { codeWith, needsPostgresAnd, openShop } from "./support.ts";

const UUID = "5f0c1a52-0000-4000-8000-000000000001";
/** It contains the tag that quotes the installation's statement. */
const ROLE = "shop$pylota$";

const EMIT = `
import asyncio, os, uuid
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine

async def main():
    engine = create_async_engine(os.environ["DATABASE_URL"])
    async with AsyncSession(engine) as session:
        for tenant, owner in [("customer_42", 1001), (42, uuid.UUID("${UUID}")), (uuid.UUID("${UUID}"), None)]:
            await emit(session, tenant, owner, "order.paid", {})
        await session.commit()
        await emit(session, "customer_42", 1002, "order.paid", {})
        await session.rollback()
    await engine.dispose()

asyncio.run(main())
`;

for (const driver of ["asyncpg", "psycopg"]) {
  Deno.test(
    needsPostgresAnd(
      "python",
      `on ${driver}, Alembic installs the outbox, and the helper takes integer and UUID ids`,
    ),
    async () => {
      using shop = await openShop();
      await using place = await makePlace();
      const cwd = place.folder, url = shop.url.replace("postgres:", `postgresql+${driver}:`);
      await shop.connection.run(`create role "${ROLE}"`);
      await runCommands("alembic init --template async migrations", { cwd });
      const recipe = await codeWith("examples/postgres/README.md", "# Alembic");
      const [helper] = (await Deno.readTextFile(`${ROOT}examples/postgres/sqlalchemy/shop.py`)).split(
        "class Order",
      );
      const files = {
        "alembic.ini": (await Deno.readTextFile(`${cwd}/alembic.ini`)).replace(
          /^(sqlalchemy\.url = ).*/m,
          `$1${url}`,
        ),
        "outbox.sql": installSql({ application: ROLE }),
        "migrations/versions/install.py":
          `from alembic import op\nrevision, down_revision = "1", None\n${recipe}`,
        "migrations/versions/again.py":
          `from alembic import op\nrevision, down_revision = "2", "1"\n${recipe}`,
        "emit.py": helper + EMIT,
      };
      for (const [name, text] of Object.entries(files)) await Deno.writeTextFile(`${cwd}/${name}`, text);
      await runCommands("alembic upgrade head; python emit.py", { cwd, env: { DATABASE_URL: url } });
      assert.deepEqual(await shop.events(), ["customer_42 1001 {}", `42 ${UUID} {}`, `${UUID} {}`]);
    },
  );
}
