/** The PostgreSQL outbox in an application's tests, on the application's own connection and without a service. */
import { causeOf, probe, queryOf } from "../postgres/database.js";
import { INSTALL_SQL } from "./outbox_sql.js";

const VERSION = "outbox_version constant int := ([0-9]+)";
/** The lock makes parallel test workers take turns. */
const INSTALL = `do $kit$ begin perform pg_advisory_xact_lock(hashtext('pylota.install'));
  if not exists (select from pg_proc p join pg_namespace n on n.oid = pronamespace where nspname = 'pylota'
    and proname = 'emit' and substring(prosrc from '${VERSION}')::int >= ${INSTALL_SQL.match(VERSION)[1]})
  then ${INSTALL_SQL} end if; end $kit$`;
const EVENTS = `select json_build_array(tenant, owner, type, data, event_id)::text as value
  from pylota.outbox order by place`;
/** `truncate` would fail in a transaction that has emitted. An older outbox has no `relayed`. */
const CLEAR = `do $$ begin delete from pylota.outbox; delete from pylota.commits;
  if to_regclass('pylota.relayed') is not null then delete from pylota.relayed; end if; end $$`;

export class Outbox {
  #query;

  constructor(db) {
    this.#query = queryOf(db, "use the outbox");
  }

  async install() {
    await this.#run("install the outbox", INSTALL);
  }

  async events() {
    return (await this.#runUnlessRelayed("read the outbox", EVENTS)).map((row) => eventOf(JSON.parse(row)));
  }

  async clear() {
    await this.#runUnlessRelayed("clear the outbox", CLEAR);
  }

  async #runUnlessRelayed(action, sql) {
    const services = await this.#run(action, "select id as value from pylota.service");
    if (services.length === 0) return await this.#run(action, sql);
    throw new Error(
      `Cannot ${action}: a relay serves this database, and takes its events. Give your tests a database ` +
        "of their own. If that relay is gone for good, run: pylota-webhooks outbox release",
    );
  }

  async #run(action, sql) {
    await probe(this.#query, action);
    return await this.#query(sql).catch((cause) => {
      const problem = causeOf(cause);
      const fix = /permission denied|must be owner/.test(problem)
        ? " Connect as the role that owns the database and its outbox."
        : /pylota.* does not exist/.test(problem)
        ? " The outbox is missing: run your migrations, or call install()."
        : "";
      throw new Error(`Cannot ${action}: ${problem}.${fix}`, { cause });
    });
  }
}

/** `order.paid +extras channels:eu,us` has two channels, and its data is `[data, headers, versions, priority]`. */
function eventOf([tenant, owner, column, content, event_id]) {
  const [, type, hasExtras, channels] = /^(.*?)( \+extras)?(?: channels:(.*))?$/.exec(column);
  const [data, headers, versions, priority] = hasExtras && Array.isArray(content) ? content : [content];
  const all = {
    tenant,
    type,
    data,
    owner,
    event_id,
    channels: channels?.split(","),
    headers,
    versions,
    priority,
  };
  return Object.fromEntries(Object.entries(all).filter(([, value]) => (value ?? null) !== null));
}
