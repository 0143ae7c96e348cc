/** The PostgreSQL outbox in an application's tests, on the application's own connection and without a relay. */
import { refuseUnknownOptions } from "../call_checks.js";
import { causeOf, connect, runnerOf } from "../postgres/database.js";
import { INSTALL_SQL } from "./outbox_sql.js";
import { startService } from "./running_service.js";

const VERSION = "outbox_version constant int := ([0-9]+)";
/** The lock makes parallel test workers take turns. */
const INSTALL = `do $kit$ begin perform pg_advisory_xact_lock(hashtext('pylota.install'));
  if not exists (select from pg_proc p join pg_namespace n on n.oid = pronamespace where nspname = 'pylota'
    and proname = 'emit' and substring(prosrc from '${VERSION}')::int >= ${INSTALL_SQL.match(VERSION)[1]})
  then ${INSTALL_SQL} end if; end $kit$`;
const EVENTS = "select row_to_json(o)::text as value from pylota.outbox o order by place";
/** `truncate` would fail in a transaction that has emitted. */
const CLEAR =
  "do $$ begin delete from pylota.outbox; delete from pylota.commits; delete from pylota.relayed; end $$";
const FIXES = [
  [/permission denied|must be owner/, "Connect as the role that owns the database and its outbox."],
  [/pylota.* does not exist/, "The outbox is missing: run your migrations, or call install()."],
  [/^a relay/, "Use a separate test database. If the relay is gone, run: pylota-webhooks outbox release"],
];

export class Outbox {
  #db;
  #options;

  constructor(db, options) {
    runnerOf(db, "use the outbox");
    refuseUnknownOptions("new Outbox()", options, ["types", "command"]);
    this.#db = db;
    this.#options = { ...options };
  }

  async install() {
    await this.#run("install the outbox", INSTALL);
  }

  async events() {
    const events = (await this.#run("read the outbox", EVENTS)).map(eventOf);
    if (this.#options.types !== undefined && events.length > 0) await validate(events, this.#options);
    return events;
  }

  async clear() {
    await this.#run("clear the outbox", CLEAR);
  }

  async #run(action, sql) {
    const query = await connect(this.#db, action);
    try {
      const services = sql === INSTALL ? [] : await query("select id as value from pylota.service");
      if (services.length > 0) throw new Error("a relay serves this database, and takes its events");
      return await query(sql);
    } catch (cause) {
      const problem = causeOf(cause), [, fix = ""] = FIXES.find(([pattern]) => pattern.test(problem)) ?? [];
      throw new Error(`Cannot ${action}: ${problem}. ${fix}`.trim(), { cause });
    }
  }
}

/**
 * Lets a throwaway service judge the events, so that the rules are those of production.
 * @param {{ tenant: string }[]} events
 * @param {object} options of `startService`
 * @throws BatchError
 */
async function validate(events, options) {
  const service = await startService(options);
  try {
    // That service has no tenant with a given `ten_…` id, but creates one for any other name.
    await service.hooks.sendBatch(
      events.map((event) => ({ ...event, tenant: event.tenant.replace(/^ten_/, "tenant_") })),
    );
  } finally {
    await service.stop();
  }
}

/** `order.paid +extras channels:eu,us` has two channels, and its data is `[data, headers, versions, priority]`. */
function eventOf(row) {
  const { tenant, owner, event_id, type: column, data: content } = JSON.parse(row);
  const [, type, hasExtras, names] = /^(.*?)( \+extras)?(?: channels:(.*))?$/.exec(column);
  const [data, headers, versions, priority] = hasExtras && Array.isArray(content) ? content : [content];
  const channels = names?.split(",");
  const all = { tenant, type, data, owner, event_id, channels, headers, versions, priority };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => (value ?? null) !== null));
}
