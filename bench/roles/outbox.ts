/**
 * Roles over the outbox in an application's database: transactions that emit an event each, and a relay. The service
 * takes all at once, so what is measured is what the tables cost.
 */
import { Relay } from "../../actors/outbox/relay/relay.ts";
import { Connection } from "../../lib/postgres/connection.ts";
import sql from "../../lib/postgres/outbox.sql" with { type: "text" };
import { postgresPorts } from "../../runtimes/deno/sockets.ts";
import type { Found, PhaseOptions } from "./role.ts";
import { EVENT_TYPE, inParallel, invoice, sleep, warmUp } from "../payload.ts";

const SESSIONS = 16;
const OWNERS = 1_000;
/** Events of a transaction where only their number matters, and how many may wait for the relay then. */
const TOGETHER = 20, MOST_WAITING = 10_000;

/** Appends `n` events, each in a transaction of its own. They stay. */
export async function emit({ file, n }: PhaseOptions): Promise<Found> {
  const application = await open(file), warm = warmUp(n);
  await application.emit(warm);
  const start = performance.now();
  await application.emit(n);
  const perSecond = rate(n, performance.now() - start);
  application.close();
  return { perSecond };
}

/** Relays all that is there: `n` events and those of the warm-up. */
export async function relay({ file, n }: PhaseOptions): Promise<Found> {
  const warm = warmUp(n), relaying = startRelay(file);
  await relaying.until(warm);
  const start = performance.now(), had = relaying.taken();
  await relaying.until(n + warm);
  const perSecond = rate(relaying.taken() - had, performance.now() - start);
  await relaying.stop();
  return { perSecond };
}

/** Sends `n` events through the tables, as fast as it goes. */
export async function outboxFlow({ file, n }: PhaseOptions): Promise<Found> {
  const application = await open(file), relaying = startRelay(file), start = performance.now();
  for (let emitted = 0; emitted < n;) {
    const more = Math.min(n - emitted, MOST_WAITING);
    await application.emit(more, TOGETHER);
    await relaying.until(emitted);
    emitted += more;
  }
  await relaying.until(n);
  const perSecond = rate(n, performance.now() - start);
  await relaying.stop();
  application.close();
  return { perSecond };
}

const rate = (n: number, ms: number): number => Math.round(n / ms * 1_000);

/** An application with a few sessions. */
async function open(url: string) {
  const sessions: Connection[] = [];
  while (sessions.length < SESSIONS) sessions.push(await Connection.open(url, postgresPorts));
  await sessions[0]!.run(sql);
  for (const session of sessions) {
    await session.prepare(
      "emit",
      `select pylota.emit('bench', $1, '${EVENT_TYPE}', $2) from generate_series(1, $3::int)`,
    );
  }
  return {
    emit: (n: number, together = 1) =>
      inParallel(n / together, SESSIONS, async (i) => {
        const values = [`order-${i % OWNERS}`, JSON.stringify(invoice(i)), `${together}`];
        await sessions[i % SESSIONS]!.call("emit", values);
      }),
    close: () => sessions.forEach((session) => session.close()),
  };
}

function startRelay(url: string) {
  let taken = 0;
  const relay = new Relay({
    service: "bench",
    url,
    ports: postgresPorts,
    send: (events) => {
      taken += events.length;
      return Promise.resolve(events.map(() => null));
    },
    tell: () => Promise.resolve(),
    failed: (what, error) => console.error(what, error),
    works: () => {},
  });
  relay.start();
  return {
    taken: () => taken,
    async until(count: number) {
      while (taken < count) await sleep(5);
    },
    stop: () => relay.stop(),
  };
}
