/** The examples for PostgreSQL do what they are for, by the commands of their README, each in a database of its own. */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { Connection } from "../../../lib/postgres/connection.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { blocksOf, program, ROOT } from "../../docs/support/blocks.ts";
import { makePlace } from "../../e2e/process/support/process.ts";
import { linkProjectInto } from "../../support/clone.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { needsToolchain, PINNED_PYTHON } from "../../support/toolchains.ts";

/** Packages of Debian, and a command that fails without them. */
interface Needs {
  packages: string;
  look: string;
}
const RUBY = { packages: "ruby-pg", look: "ruby -r pg -e ''" };
const RAILS = {
  packages: "ruby-railties ruby-activerecord ruby-pg",
  look: "ruby -r logger -r rails -r active_record -r pg -e ''",
};
const PHP = { packages: "php-cli php-pgsql", look: "php -r 'new PDO(\"pgsql:\");'" };
const AUTOLOAD = "require 'Illuminate/Database/autoload.php';";
const LARAVEL = {
  packages: "php-illuminate-database php-pgsql",
  look: `php -r "new PDO('pgsql:'); ${AUTOLOAD}"`,
};
const GO = { packages: "golang-go golang-github-lib-pq-dev", look: "go list github.com/lib/pq" };

/** Each example by a word of its block. */
const EXAMPLES: Record<string, Needs> = {
  "with_pg.rb": RUBY,
  "with_laravel.php": LARAVEL,
  "with_pdo.php": PHP,
  "shop.go": GO,
};

/** What stands before a migration of Laravel. */
const LARAVEL_START = `<?php
use Illuminate\\Database\\Capsule\\Manager as DB;
${AUTOLOAD}
$manager = new DB();
$manager->addConnection(['driver' => 'pgsql', 'database' => getenv('PGDATABASE')]);
$manager->setAsGlobal();
`;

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
        await using db = await shop.copy(name.toLowerCase().replace(/\W+/g, "_"));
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
        await shop.run(db.name, blockWith(word));
        await assertFirstOrderPaid(db, '"42.50"');
      });
    }

    await step("a migration in Laravel", LARAVEL, async (db) => {
      await db.connection.run("drop schema pylota cascade");
      await Deno.writeTextFile(`${shop.folder}/migration`, LARAVEL_START + blockWith("DB::unprepared"));
      await shop.run(db.name, "php migration");
      await db.connection.run(blockWith("begin;"));
      assert.equal((await db.events()).length, 1);
    });

    /** Runs the commands of a project's README in one shell. Its tests must leave its own database alone. */
    const project = async (folder: string, amount: string): Promise<string> => {
      const commands = (await blocksOf(`examples/postgres/${folder}/README.md`))
        .filter(({ mark }) => mark.endsWith("/examples_system_test.ts")).map(({ code }) => code);
      const output = await shop.run("postgres", `cd ${folder}\n${commands.join("")}`);
      await using db = await shop.open(`${folder === "ruby" ? "rails" : folder}_shop`);
      await assertFirstOrderPaid(db, amount);
      return output;
    };
    const assertFails = async (commands: string, expected: RegExp): Promise<void> => {
      const { code, text } = await shop.ran("django_shop", commands);
      assert.match(text, expected);
      assert.notEqual(code, 0);
    };

    await t.step({
      ...needsToolchain("the Django project", "python"),
      async fn() {
        const output = await project("django", "42.50");
        assert.match(output, /Ran 3 tests/);
        assert.match(output, /4 passed/);
        const onSqlite = "cd django; env -u PGDATABASE python manage.py shell";
        await assertFails(`${onSqlite} < try.py`, /Cannot emit the event: the database is sqlite/);
        const states = `${onSqlite} -c 'print(list(Order.objects.values_list("state", flat=True)))'`;
        assert.match(await shop.run("postgres", states), /\['open', 'open'\]/);
      },
    });

    await t.step({
      ...needsToolchain("the SQLAlchemy project", "python"),
      fn: async () => assert.match(await project("sqlalchemy", "42.50"), /2 passed/),
    });

    await step("the Rails project", RAILS, async () => {
      assert.match(await project("ruby", '"42.50"'), /3 runs, \d+ assertions, 0 failures, 0 errors/);
      // The test database came from structure.sql, not from the migration, which writes this row.
      await using loaded = await shop.open("rails_shop_test");
      assert.deepEqual(await loaded.connection.rows("select id from pylota.ids"), []);
      assert.deepEqual(await loaded.events(), []);
    });
  },
});

/** @param amount its JSON text */
async function assertFirstOrderPaid(db: Database, amount: string): Promise<void> {
  assert.deepEqual(await db.events(), [{ ...EVENT, data: `{"order_id":1001,"amount":${amount}}` }]);
  const orders = await db.connection.rows("select id, state from orders order by id");
  assert.deepEqual(orders, [{ id: "1001", state: "paid" }, { id: "1002", state: "open" }]);
}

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
    // Debian's programs find Debian's packages. Python is the pinned one.
    PATH: `${dirname(PINNED_PYTHON)}:/usr/bin:${dirname(Deno.execPath())}:${Deno.env.get("PATH")}`,
    PYTHONPATH: `${ROOT}clients/python`,
    PYTHONDONTWRITEBYTECODE: "1",
    GO111MODULE: "off",
    GOPATH: "/usr/share/gocode",
  };
  const ran = async (database: string, stdin: string) =>
    (await program("sh", ["-eu"], { cwd: folder, env: { ...env, PGDATABASE: database }, stdin }))!;
  const database = async (name: string): Promise<Database> => {
    const connection = await open(name);
    return {
      name,
      connection,
      events: () => connection.rows("select tenant, owner, type, event_id, data::text from pylota.outbox"),
      [Symbol.asyncDispose]: async () => connection.close(),
    };
  };
  return {
    folder,
    ran,
    async run(database: string, commands: string): Promise<string> {
      const { code, text } = await ran(database, commands);
      assert.equal(code, 0, `${commands}\n${text}`);
      return text;
    },
    open: database,
    async copy(name: string): Promise<Database> {
      await main.run(`create database ${name} template shop`);
      return await database(name);
    },
    [Symbol.asyncDispose]: () => stack.disposeAsync(),
  };
}
