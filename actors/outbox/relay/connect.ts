/** Opens a relay's sessions with PostgreSQL. */
import { SECOND_MS } from "../../../lib/limits.ts";
import { shownAddress } from "../../../lib/postgres/address.ts";
import type { Connection, ConnectionPorts } from "../../../lib/postgres/connection.ts";
import { openWithBackoff } from "../../../lib/postgres/login/login_backoff.ts";
import { readOutboxVersion } from "../../../lib/postgres/outbox_version.ts";
import type { Ports } from "../../../lib/runtime/ports.ts";
import type { Relayer } from "./claim/origin.ts";
import { answered, callService } from "./deadlines.ts";
import { Queue } from "./queue.ts";
import { RetainedAges } from "./retained/ages.ts";
import type { OpenOutbox } from "./session.ts";

const CHANNEL = "pylota";
/** An import or a restore can give a running service another store. */
const RELAYER_TTL_MS = 30 * SECOND_MS;

export interface ConnectDeps {
  /** `postgres://…` of the application's database. */
  url: string;
  /** The id of the service that gets the events (`Outboxes.service`). */
  service: string;
  /** The service's store and environment (`Outboxes.storeId`). Without them, no copy of the database is recognised. */
  relayer?(): Promise<Relayer>;
  ports: ConnectionPorts & Pick<Ports, "clock" | "now">;
}

/** Only the first call waits for the service. Later ones return the last result, and refresh it in the background. */
function cachedRelayer({ relayer, ports: { clock, timers } }: ConnectDeps): () => Promise<Relayer | null> {
  let known: Relayer | null = null, expiresAt: number | null = null;
  return async () => {
    if (relayer === undefined || clock() < (expiresAt ?? -Infinity)) return known;
    if (expiresAt === null) known = await callService(relayer, timers);
    else relayer().then((found) => known = found, () => {}); // a turn reports the service's failure
    expiresAt = clock() + RELAYER_TTL_MS;
    return known;
  };
}

export function postgresOutbox(d: ConnectDeps): OpenOutbox {
  const clocks = { ages: new RetainedAges(d.ports.clock), now: d.ports.now };
  const source = { address: shownAddress(d.url), relayer: cachedRelayer(d) };

  async function setUp(connection: Connection): Promise<Queue> {
    await readOutboxVersion(connection); // an outbox that is too old or too new stays untouched
    const queue = await Queue.over(connection, d.service, clocks, source);
    if (queue.isDirect) await connection.run(`listen ${CHANNEL}`);
    return queue;
  }

  return async (notified) => {
    const connection = await openWithBackoff(d.url, d.ports, { notified });
    connection.ended.then(notified);
    try {
      return await answered(setUp(connection), d.ports.timers);
    } catch (error) {
      connection.close();
      throw error;
    }
  };
}
