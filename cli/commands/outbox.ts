/** `pylota-webhooks outbox …`: installs the outbox in an application's database, shows what waits there, and drops events. */
import { inspectOutbox } from "../../actors/outbox/relay/claim/release.ts";
import { readState } from "../../actors/outbox/relay/state.ts";
import { correction, showOutbox } from "../../actors/outbox/relay/outboxes.ts";
import { shownAddress } from "../../lib/postgres/address.ts";
import { type Connection, PgError } from "../../lib/postgres/connection.ts";
import { describeAccess, type OutboxAccess, readOutboxAccess } from "../../lib/postgres/outbox_access.ts";
import { outdatedOutbox } from "../../lib/postgres/outbox_version.ts";
import { OUTBOX_SQL } from "../../migrations/outbox/sql.ts";
import { type Command, CommandLineError, type Line, Refused, table } from "../command.ts";
import { confirm } from "../confirm.ts";
import { POSTGRES, postgresUrl, withPostgres } from "../postgres.ts";
import { describeCopy, outboxRelease } from "./outbox_release.ts";

const UUID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const UNDEFINED_OBJECT = "42704", PERMISSION_DENIED = "42501", NEWER_INSTALLED = "55000", LOCKED = "55P03";

const UNLESS_MISSING = `exception when undefined_object then
  raise warning 'The outbox is installed without the grants of a role: %.', sqlerrm using
    hint = 'If this database needs that role, create it and run this SQL again.';
end;`;

const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/**
 * The outbox, and what the roles need, as one statement.
 * @param isMigration it also runs where a role is missing, as on a developer's machine, and warns there
 */
export function installSql(
  roles: { application?: string | undefined; relay?: string | undefined },
  isMigration = false,
): string {
  const grants: string[] = [];
  const grant = (...statements: string[]): number =>
    grants.push(
      ...isMigration ? ["begin", ...statements.map((sql) => `  ${sql}`), UNLESS_MISSING] : statements,
    );
  if (roles.application === "public") {
    throw new CommandLineError(
      "--application cannot be public: name the application's role, or a group role",
    );
  }
  if (roles.application !== undefined) {
    const application = quoted(roles.application);
    grant(
      "perform pylota.restrict_emit();",
      `grant usage on schema pylota to ${application};`,
      `grant execute on function pylota.emit(text, text, text, json, text) to ${application};`,
    );
  }
  if (roles.relay !== undefined) {
    const relay = quoted(roles.relay);
    grant(
      `grant usage on schema pylota to ${relay};`,
      `grant select, update, delete on pylota.outbox, pylota.commits to ${relay};`,
      `grant select on sequence pylota.places to ${relay};`,
      `grant select, insert, delete on pylota.service, pylota.relayed to ${relay};`,
      `grant insert on pylota.outbox to ${relay};`,
    );
  }
  const start = OUTBOX_SQL.indexOf("\n\n") + 2; // behind the file's opening comment
  return OUTBOX_SQL.slice(0, start) +
    asOneStatement([OUTBOX_SQL.slice(start), ...grants].join("\n").trimEnd());
}

/** Drivers that prepare every statement, such as asyncpg, refuse several in one call. */
function asOneStatement(statements: string): string {
  let tag = "$pylota$";
  while (statements.includes(tag)) tag = `$_${tag.slice(1)}`; // a role's name may contain it
  return `do ${tag} begin\n\n${statements}\n\nend ${tag};\n`;
}

const EXAMPLE = `select pylota.emit('customer_42', 'order-1001', 'order.paid', '{"order_id": 1001}');`;

export const outboxCommands: Command[] = [
  {
    name: "outbox install",
    kind: "outbox",
    summary: "install the outbox in an application's PostgreSQL, or upgrade it",
    options: {
      ...POSTGRES,
      application: { value: "ROLE", about: "the role of the application: it may emit events" },
      relay: { value: "ROLE", about: "the role of the relay, which may read and delete events" },
      print: { about: "print the SQL for migrations of your own, and connect to nothing" },
    },
    examples: [
      "pylota-webhooks outbox install --postgres postgres://owner:…@db.example.com/shop --application shop --relay pylota",
      "pylota-webhooks outbox install --print > migrations/0042_pylota.sql",
    ],
    async run(line) {
      const sql = installSql(
        { application: line.text("application"), relay: line.text("relay") },
        line.has("print"),
      );
      if (line.has("print")) {
        if ("postgres" in line.values) throw new CommandLineError("give --print or --postgres, not both");
        return line.answer({ sql }, sql.trimEnd());
      }
      const url = postgresUrl(line), name = shownAddress(url);
      const { access, denied } = await withPostgres(line, url, async (connection) => {
        const tried = await install(connection, sql, line.has("yes"));
        if (tried.isCommitted) return tried;
        await confirm(
          line,
          `These roles could no longer emit, because no grant names them: ${tried.denied.join(", ")}. ` +
            "If one of them is an application, name it with --application ROLE.",
        );
        return await install(connection, sql, true);
      });
      const lost = denied.length === 0 ? "" : `Roles that can no longer emit: ${denied.join(", ")}.\n`;
      line.answer(
        { name, installed: true, emitters: access.emitters, writers: access.otherWriters, denied },
        `The outbox is in ${name}. In a transaction of the application:\n\n  ${EXAMPLE}\n\n` +
          `${describeAccess(access)}\n${lost}` +
          "Its relay runs in the service with PM_OUTBOX, or by itself: pylota-webhooks relay",
      );
    },
  },
  {
    name: "outbox status",
    kind: "outbox",
    summary: "show what waits in an application's outbox, and what was refused",
    options: POSTGRES,
    examples: ["pylota-webhooks outbox status --postgres postgres://pylota:…@db.example.com/shop"],
    async run(line) {
      const url = postgresUrl(line), name = shownAddress(url);
      const { service, access, inspection, ...found } = await withPostgres(line, url, async (connection) => {
        const state = await readState(connection);
        const [owner] = await connection.rows<{ id: string }>("select id from pylota.service");
        return {
          service: owner?.id ?? null,
          access: await readOutboxAccess(connection),
          inspection: await inspectOutbox(connection, name),
          ...state,
        };
      }, { onlyReads: true });
      const { refused, ...shown } = showOutbox({ name, fault: null, ...found });
      const isCopy = inspection.kind === "copy";
      const more = refused.count - refused.events.length;
      const since = shown.oldest_at === null ? "" : `, the oldest since ${shown.oldest_at}`;
      const lines = [`${name}: ${shown.waiting} waiting${since}; ${refused.count} refused`];
      const outdated = outdatedOutbox(found.sql_version!);
      if (outdated !== null) lines.push("", `The outbox works, but ${outdated.what}. ${outdated.fix}`);
      if (refused.count > 0) {
        const rows = refused.events.map((event) => [
          event.id,
          event.since,
          event.type,
          event.tenant,
          event.owner,
          `${event.message} ${event.fix}`,
        ]);
        lines.push("", table(rows, ["ID", "REFUSED", "TYPE", "TENANT", "OWNER", "WHY"]));
        if (more > 0) lines.push(`and ${more} more`);
        lines.push(
          "",
          "Register a type that is missing, and its events go out. Or correct an event, as the role that installed the outbox:",
          `  ${correction(refused.events[0]!)}`,
          "Or drop one that shall never go out: pylota-webhooks outbox drop ID",
        );
      }
      lines.push(
        "",
        describeAccess(access),
        service === null
          ? "It belongs to no service yet: the first whose relay finds it takes its events."
          : `Its events go to the service ${service} alone.` +
            (isCopy ? "" : " To give them to another one: pylota-webhooks outbox release"),
      );
      if (isCopy) {
        line.remark(
          `warning: ${
            describeCopy(inspection)
          } To send none of a copy's events: pylota-webhooks outbox release --discard`,
        );
      }
      line.answer({
        name,
        service,
        emitters: access.emitters,
        writers: access.otherWriters,
        ...shown,
        refused,
      }, lines.join("\n"));
    },
  },
  {
    name: "outbox drop",
    kind: "outbox",
    summary: "drop refused events that should never be sent, which unblocks later ones",
    args: ["ID,…"],
    options: POSTGRES,
    examples: [
      "pylota-webhooks outbox drop 5f0c1a52-7c1f-4b0e-9d2e-0c6f4f6f9b11 --postgres postgres://…/shop --yes",
    ],
    run: drop,
  },
  outboxRelease,
];

/**
 * Runs the SQL in a transaction, which holds no lock while a person is asked.
 * @param mayDeny whether to commit although roles lose the right to emit
 * @throws Refused
 */
async function install(
  connection: Connection,
  sql: string,
  mayDeny: boolean,
): Promise<{ access: OutboxAccess; denied: string[]; isCommitted: boolean }> {
  const before = await readOutboxAccess(connection);
  const [{ role, database }] = await connection.rows<{ role: string; database: string }>(
    "select quote_ident(current_user) as role, quote_ident(current_database()) as database",
  ) as [{ role: string; database: string }];
  await connection.run("begin");
  await connection.run(sql).catch((error) => {
    throw notInstalled(error, role, database) ?? error;
  });
  const access = await readOutboxAccess(connection);
  const denied = before.emitters.filter((role) => !access.emitters.includes(role));
  const isCommitted = mayDeny || denied.length === 0;
  await connection.run(isCommitted ? "commit" : "rollback");
  return { access, denied, isCommitted };
}

async function drop(line: Line): Promise<void> {
  const ids = line.args[0]!.toLowerCase().split(",");
  const wrong = ids.find((id) => !UUID.test(id));
  if (wrong !== undefined) throw new CommandLineError(`"${wrong}" is not the id of an event in an outbox`);
  const url = postgresUrl(line);
  const rows = await withPostgres(line, url, async (connection) => {
    await confirm(line, "A dropped event is never sent, and cannot be restored.");
    return await connection.rows<{ id: string }>(
      "delete from pylota.outbox where id = any($1::uuid[]) and refused_at is not null returning id",
      [`{${ids.join(",")}}`],
    );
  });
  const dropped = rows.map(({ id }) => id), missing = ids.filter((id) => !dropped.includes(id));
  if (missing.length > 0) {
    const done = dropped.length === 0 ? "Nothing was dropped." : `Dropped: ${dropped.join(", ")}.`;
    throw new Refused(
      "event_not_refused",
      `Cannot drop ${missing.join(", ")}: no such event was refused. ${done}`,
      "pylota-webhooks outbox status lists the refused events.",
    );
  }
  line.answer({ dropped }, `Dropped: ${dropped.join(", ")}`);
}

/** Why it cannot be installed, if the roles, a lock or a newer outbox are the cause. */
function notInstalled(error: unknown, role: string, database: string): Refused | null {
  if (!(error instanceof PgError)) return null;
  if (error.code === NEWER_INSTALLED && error.hint !== undefined) {
    return new Refused("newer_outbox", error.message, `${error.hint} Nothing was changed.`);
  }
  if (error.code === LOCKED && error.hint !== undefined) {
    return new Refused("locked", error.message, `${error.hint} Nothing was changed.`);
  }
  const said = `Cannot install the outbox: ${error.message}.`;
  if (error.code === UNDEFINED_OBJECT) {
    return new Refused(
      "role_unknown",
      said,
      "Create the role first, or correct its name. Nothing was changed.",
    );
  }
  if (error.code !== PERMISSION_DENIED) return null;
  return new Refused(
    "permission_denied",
    said,
    /for database/.test(error.message)
      ? `As the owner of the database: grant create on database ${database} to ${role};`
      : "Run it as the role that owns the schema pylota.",
  );
}
