/** A store in PostgreSQL. It has a schema of its own in its database, `pylota_store`. */
import { SECOND_MS } from "../../../limits.ts";
import { AddressError, addressOf, isPostgresUrl, shownAddress } from "../../../postgres/address.ts";
import type { Connection, ConnectionOptions } from "../../../postgres/connection.ts";
import { openWithBackoff } from "../../../postgres/login/login_backoff.ts";
import type { Sockets } from "../../../postgres/sockets.ts";
import type { StoreDriver, StorePorts } from "../driver.ts";
import { overNetwork } from "../over_network.ts";
import { Bells } from "./bells.ts";
import { startExpiry } from "./expiry.ts";
import { describeFault, explain } from "./explain.ts";
import { PgKv } from "./kv.ts";
import { oldestTransactions } from "./oldest_transactions.ts";
import { Pool } from "./pool.ts";
import type { EndOfTurn } from "./read_batcher.ts";
import { Reservations } from "./reservations.ts";
import { Layout } from "./schema/layout.ts";
import { ServerClock } from "./clock.ts";
import { ServerWatch } from "./server.ts";
import { Session } from "./session.ts";
import { prepare } from "./statements.ts";
import { MAX_CHECKS } from "./commit/operation.ts";
import { Versions } from "./commit/versions.ts";

/** An instance has so many readers, and as many writers. One more connection carries the bells. The second writer is there in case the first is cut off. */
const POOL_SIZE = 2;

export const postgresDriver = (sockets: Sockets, endOfTurn: EndOfTurn): StoreDriver => ({
  name: "postgres",
  form: "a URL such as postgres://user:password@db.example.com:5432/database",
  can: {
    commitsInFlight: 1, // so that more work shares each: it is as fast over a network, and faster near the server
    queue: true,
    jobShards: 1,
    heartbeats: { everyMs: 2 * SECOND_MS, deadAfterMs: 8 * SECOND_MS },
    lasting: true,
    file: false,
  },
  backup: "Use pg_dump and pg_restore, or the backups of whoever runs the server. " +
    "Or copy it into a file while no service runs: pylota-webhooks store copy --backup.",
  takes: isPostgresUrl,
  fault(url) {
    try {
      addressOf(url);
      return null;
    } catch (error) {
      if (error instanceof AddressError) return error.message;
      throw error;
    }
  },
  show: shownAddress,
  async open(url, ports) {
    const database = await connect(url, ports, sockets, endOfTurn),
      { kv, answers } = overNetwork(database, ports, true);
    const { time, readers, writers, bells, obstacle } = database.d, pools = { read: readers, write: writers };
    const sessions = [...readers.sessions, ...writers.sessions, bells.session];
    return {
      kv,
      checks: MAX_CHECKS - 1, // each commit has a witness
      missingConnections: () => sessions.filter(({ isRefused }) => isRefused).length,
      silence: (kind) => ({ ...answers.silence(kind), why: whyAway(pools[kind], ports) }),
      time,
      expireBy({ now, horizon }) {
        database.d.now = now;
        database.d.expiry = startExpiry(writers, { ...ports, horizon });
      },
      upgradeObstacle: () => obstacle,
      oldestTransactions: () => oldestTransactions(readers),
    };
  },
  explain: (url, _, error) => explain(url, error),
});

function whyAway({ fault }: Pool, { credential }: StorePorts) {
  if (fault === null) return undefined;
  const { what, fix } = describeFault(fault);
  const file = fault === "log_in_refused" && credential?.problem ? ` ${credential.problem}` : "";
  return { reason: fault, words: `Its database ${what}. ${fix}${file}` };
}

async function connect(
  url: string,
  storePorts: StorePorts,
  sockets: Sockets,
  endOfTurn: EndOfTurn,
): Promise<PgKv> {
  const connections = new Set<Connection>();
  // The URL leads to another server, or soon will. Reads, too, must leave the old one.
  const demoted = () => connections.forEach((connection) => connection.close());
  const sessions: Session[] = [], isSpare = (): boolean => sessions.some(({ isAway }) => !isAway);
  const ports = { ...storePorts, sockets, demoted, isSpare };
  const open = async (options?: ConnectionOptions) => {
    const connection = await openWithBackoff(url, ports, options);
    connections.add(connection);
    connection.ended.then(() => connections.delete(connection));
    return connection;
  };
  // A service on another store does not load the SQL.
  const { migrate } = await import("./schema/migrate.ts"),
    { moveQueue } = await import("./schema/move_queue.ts");
  const migrateSchema = async (): Promise<string | null> => {
    const connection = await open();
    try {
      const obstacle = await migrate(connection, ports.timers, ports.mustExist);
      await moveQueue(connection, ports);
      return obstacle;
    } finally {
      connection.close();
    }
  };
  const obstacle = await migrateSchema();
  let migrating: Promise<unknown> | null = null;
  const migrateAgain = async (): Promise<void> =>
    void await (migrating ??= migrateSchema().finally(() => migrating = null));
  using opened = new DisposableStack(); // closes what is open when the next one fails
  const versions = new Versions(), layout = new Layout(), serverWatch = new ServerWatch();
  const addSession = async (): Promise<void> => {
    const session = await Session.open(
      open,
      (connection) => prepare(connection, { versions, layout, serverWatch, migrate: migrateAgain }),
      ports,
    );
    sessions.push(opened.adopt(session, () => session.close()));
  };
  await addSession(); // It opens alone, because the database may refuse all the others.
  for (const added of await Promise.allSettled(Array.from({ length: 2 * POOL_SIZE - 1 }, addSession))) {
    if (added.status === "rejected") throw added.reason;
  }
  // Connected sessions come first and the pools alternate, so that each pool gets one of only two connections.
  sessions.sort((a, b) => Number(a.isAway) - Number(b.isAway));
  const reading = sessions.filter((_, i) => i % 2 === 0), writing = sessions.filter((_, i) => i % 2 === 1);
  const readers = new Pool(reading, writing), writers = new Pool(writing, reading);
  const openForBells = async (options: ConnectionOptions): Promise<Connection> => {
    await readers.call("time", []); // waits for a session: the bells must not take the only connection
    return await open(options);
  };
  const bells = await Bells.open(openForBells, sessions, ports);
  opened.move();
  const time = new ServerClock(readers, ports);
  await time.start();
  const reservations = new Reservations(readers.sessions[0]!, ports);
  const parts = { layout, obstacle, readers, writers, reservations, bells, time, versions, serverWatch };
  return new PgKv({ ...parts, endOfTurn, timers: ports.timers, now: time.now, reconnect: demoted });
}
