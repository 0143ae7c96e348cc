/** Opens a relay's sessions with PostgreSQL. */
import type { Connection, ConnectionPorts } from "../../../lib/postgres/connection.ts";
import { openWithBackoff } from "../../../lib/postgres/login/login_backoff.ts";
import { readOutboxVersion } from "../../../lib/postgres/outbox_version.ts";
import type { Ports } from "../../../lib/runtime/ports.ts";
import { answered } from "./deadlines.ts";
import { Queue } from "./queue.ts";
import { RetainedAges } from "./retained/ages.ts";
import { RetainedMemory, withMemory } from "./retained/memory.ts";
import { canRetain, RETAINING_VERSION } from "./retained/table.ts";
import type { OpenOutbox } from "./session.ts";

const CHANNEL = "pylota";

export interface ConnectDeps {
  /** `postgres://…` of the application's database. */
  url: string;
  /** The id of the service that gets the events (`Outboxes.service`). */
  service: string;
  ports: ConnectionPorts & Pick<Ports, "clock" | "now">;
  /** The role lacks the grants to retain relayed events in the database. Called once. */
  cannotRetain?(): void;
}

export function postgresOutbox(d: ConnectDeps): OpenOutbox {
  const memory = new RetainedMemory(d.ports.clock);
  const clocks = { ages: new RetainedAges(d.ports.clock), now: d.ports.now };
  let hasWarned = false;

  async function setUp(connection: Connection): Promise<Queue> {
    const version = await readOutboxVersion(connection); // no event is taken from an outbox that is too new
    if (!hasWarned && version >= RETAINING_VERSION && !await canRetain(connection)) {
      hasWarned = true;
      d.cannotRetain?.();
    }
    const queue = await Queue.over(connection, d.service, clocks);
    if (queue.isDirect) await connection.run(`listen ${CHANNEL}`);
    return queue;
  }

  return async (notified) => {
    const connection = await openWithBackoff(d.url, d.ports, { notified });
    connection.ended.then(notified);
    try {
      return withMemory(await answered(setUp(connection), d.ports.timers), memory);
    } catch (error) {
      connection.close();
      throw error;
    }
  };
}
