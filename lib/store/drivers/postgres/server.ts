/** Which server and database the store's sessions lead to (`Kv.server`). */
import { Buffer } from "node:buffer";
import { isDeepStrictEqual } from "node:util";
import { type Connection, PgError } from "../../../postgres/connection.ts";
import { SERVER_START } from "../../../postgres/pooler.ts";
import type { Server } from "../../kv.ts";
import { storeKeys } from "../../rows/store.ts";
import { encodeKey } from "../key_bytes.ts";
import type { Caller } from "./session.ts";

const IDENTITY =
  `select oid as database, 'pylota_store.rows'::regclass::oid as table, ${SERVER_START} as started_at,
    current_setting('server_version_num')::int / 10000 as major_version
  from pg_catalog.pg_database where datname = current_database()`;
const CLUSTER = "select system_identifier as value from pg_catalog.pg_control_system()";
/** The control file has the new timeline only after the first checkpoint. */
const TIMELINE = "select left(pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn()), 8) as value";

async function readServer(connection: Connection): Promise<Server> {
  // A provider may have revoked either function.
  const ifAllowed = (sql: string): Promise<string | null> =>
    connection.rows(sql).then(
      ([row]) => row!.value!,
      (error) => error instanceof PgError ? null : Promise.reject(error),
    );
  const cluster = await ifAllowed(CLUSTER), timeline = await ifAllowed(TIMELINE);
  const [row] = await connection.rows(IDENTITY), { database, table, major_version, started_at } = row!;
  return {
    identity: { cluster, timeline, database: database!, table: table!, major_version: Number(major_version) },
    startedAt: Number(started_at),
  };
}

export class ServerWatch {
  /** One object for as long as the identity is the same. Null until the first session. */
  current: Server | null = null;
  readonly listeners: (() => void)[] = [];

  /** Runs before a session gets its first call, so no commit from before a failover passes its check of the schema row. */
  async observe(connection: Connection, call: Caller): Promise<void> {
    const server = await readServer(connection);
    if (isDeepStrictEqual(server.identity, this.current?.identity)) return;
    if (this.current !== null) await call("renew", [Buffer.from(encodeKey(storeKeys.schema()), "latin1")]);
    this.current = server;
    for (const listener of this.listeners) listener();
  }
}
