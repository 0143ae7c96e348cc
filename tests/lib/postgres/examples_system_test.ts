/** The examples for PostgreSQL do what they are for, by the commands of their README, each in a database of its own. */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { Connection } from "../../../lib/postgres/connection.ts";
import { postgresPorts } from "../../../runtimes/deno/sockets.ts";
import { blocksOf, program, ROOT } from "../../docs/support/blocks.ts";
import { makePlace } from "../../e2e/process/support/process.ts";
import { linkProjectInto } from "../../support/clone.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";

/** Packages of Debian, and a command that fails without them. */
interface Needs {
  packages: string;
  look: string;
}
const DJANGO = { packages: "python3-django python3-psycopg2", look: "python3 -c 'import django, psycopg2'" };
const SQLALCHEMY = {
  packages: "python3-sqlalchemy python3-psycopg2",
  look: "python3 -c 'import sqlalchemy, psycopg2'",
};
const ALEMBIC = { packages: "alembic python3-psycopg2", look: "python3 -c 'import alembic, psycopg2'" };
const RUBY = { packages: "ruby-pg", look: "ruby -r pg -e ''" };
const RAILS = { packages: "ruby-activerecord ruby-pg", look: "ruby -r active_record -r pg -e ''" };
const PHP = { packages: "php-cli php-pgsql", look: "php -r 'new PDO(\"pgsql:\");'" };
const AUTOLOAD = "require 'Illuminate/Database/autoload.php';";
const LARAVEL = {
  packages: "php-illuminate-database php-pgsql",
  look: `php -r "new PDO('pgsql:'); ${AUTOLOAD}"`,
};
const GO = { packages: "golang-go golang-github-lib-pq-dev", look: "go list github.com/lib/pq" };

/** Each example by a word of its block. */
const EXAMPLES: Record<string, Needs> = {
  "-m django": DJANGO,
  "sqlalchemy/shop.py": SQLALCHEMY,
  "with_rails.rb": RAILS,
  "with_pg.rb": RUBY,
  "with_laravel.php": LARAVEL,
  "with_pdo.php": PHP,
  "shop.go": GO,
};

/** What stands around a migration where its framework runs it. */
const MIGRATIONS: Record<string, { needs: Needs; before: string; after: string }> = {
  python: {
    needs: ALEMBIC,
    before: `
from alembic import op
from alembic.migration import MigrationContext
from alembic.operations import Operations
from sqlalchemy import create_engine
`,
    after: `
with create_engine("postgresql://").begin() as connection:
    with Operations.context(MigrationContext.configure(connection)):
        upgrade()
`,
  },
  ruby: {
    needs: RAILS,
    before: 'require "active_record"\nActiveRecord::Base.establish_connection(adapter: "postgresql")\n',
    after: "InstallOutbox.migrate(:up)\n",
  },
  php: {
    needs: LARAVEL,
    before: `<?php
use Illuminate\\Database\\Capsule\\Manager as DB;
${AUTOLOAD}
$manager = new DB();
$manager->addConnection(['driver' => 'pgsql', 'database' => getenv('PGDATABASE')]);
$manager->setAsGlobal();
`,
    after: "",
  },
};

const EVENT = { tenant: "customer_42", owner: "order-1001", type: "order.paid", event_id: null };
const why = whyNoPostgres === null ? "" : ` (${whyNoPostgres})`;

Deno.test({
  name: `examples: an event is there if and only if the transaction around it committed${why}`,
  ignore: whyNoPostgres !== null,
  async fn(t) {
    const blocks = await blocksOf("examples/postgres/README.md");
    const blockWith = (text: string) => blocks.find(({ code }) => code.includes(text))!.code;
    await using shop = await openShop();
    await shop.run("shop", blockWith("shop.sql"));

    /** Runs `work` on a copy of the shop, where it can run. */
    const step = async (name: string, { look, packages }: Needs, work: (db: Database) => Promise<void>) => {
      const ignore = (await shop.ran("shop", look)).code !== 0;
      const fn = async () => {
        await using db = await shop.copy(name.replace(/\W+/g, "_"));
        await work(db);
      };
      await t.step({ name: ignore ? `${name} (apt-get install ${packages})` : name, ignore, fn });
    };

    for (
      const [statement, data] of [
        ["begin;", '{"order_id": 1001, "amount": 42.50}'],
        ["returning pylota.emit", '{"order_id" : 1001, "amount" : 42.50}'],
      ] as const
    ) {
      await step(`sql with ${statement}`, { packages: "", look: "true" }, async (db) => {
        await db.connection.run(blockWith(statement));
        assert.deepEqual(await db.events(), [{ ...EVENT, data }]);
      });
    }

    for (const [word, needs] of Object.entries(EXAMPLES)) {
      await step(word, needs, async (db) => {
        // Its own migration installs the outbox.
        if (needs === DJANGO) await db.connection.run("drop schema pylota cascade");
        await shop.run(db.name, blockWith(word));
        // Python writes a space behind a colon.
        const events = (await db.events()).map((event) => ({
          ...event,
          data: event.data!.replace(/ /g, ""),
        }));
        assert.deepEqual(events, [{ ...EVENT, data: '{"order_id":1001,"amount":"42.50"}' }]);
        const paid = await db.connection.rows("select id from orders where state = 'paid'");
        assert.deepEqual(paid, [{ id: "1001" }]);
      });
    }

    for (const [language, { needs, before, after }] of Object.entries(MIGRATIONS)) {
      await step(`a migration in ${language}`, needs, async (db) => {
        await db.connection.run("drop schema pylota cascade");
        const { code } = blocks.find((block) => block.language === language)!;
        await Deno.writeTextFile(`${shop.folder}/migration`, before + code + after);
        await shop.run(db.name, `${language === "python" ? "python3" : language} migration`);
        await db.connection.run(blockWith("begin;"));
        assert.equal((await db.events()).length, 1);
      });
    }
  },
});

interface Database extends AsyncDisposable {
  name: string;
  connection: Connection;
  events(): Promise<Record<string, string | null>[]>;
}

/** A server with the database `shop`, and a copy of the examples, for their commands write beside them. */
async function openShop() {
  const stack = new AsyncDisposableStack();
  const server = stack.use(await PgServer.start());
  const open = (database: string) => Connection.open(server.url(database), postgresPorts);
  const main = await open("postgres");
  stack.defer(() => main.close());
  await main.run("create role postgres superuser login");
  await main.run("create database shop");

  const { folder: project } = stack.use(await makePlace()), folder = `${project}/examples/postgres`;
  await linkProjectInto(project, { except: "examples" });
  await program("cp", ["-r", `${ROOT}examples`, project]);
  await Deno.mkdir(`${folder}/php/vendor`);
  await Deno.writeTextFile(`${folder}/php/vendor/autoload.php`, `<?php ${AUTOLOAD}\n`);

  const env = {
    PGHOST: "127.0.0.1",
    PGPORT: `${server.port}`,
    PGUSER: "postgres",
    // Debian's programs find Debian's packages.
    PATH: `/usr/bin:${dirname(Deno.execPath())}:${Deno.env.get("PATH")}`,
    GO111MODULE: "off",
    GOPATH: "/usr/share/gocode",
  };
  const ran = async (database: string, stdin: string) =>
    (await program("sh", ["-eu"], { cwd: folder, env: { ...env, PGDATABASE: database }, stdin }))!;
  return {
    folder,
    ran,
    async run(database: string, commands: string): Promise<void> {
      const { code, text } = await ran(database, commands);
      assert.equal(code, 0, `${commands}\n${text}`);
    },
    async copy(name: string): Promise<Database> {
      await main.run(`create database ${name} template shop`);
      const connection = await open(name);
      return {
        name,
        connection,
        events: () => connection.rows("select tenant, owner, type, event_id, data::text from pylota.outbox"),
        [Symbol.asyncDispose]: async () => connection.close(),
      };
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}
