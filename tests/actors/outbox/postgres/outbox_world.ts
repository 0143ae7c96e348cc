/** An application's database with an outbox, and a service that takes its events through relays. */
import { Queue } from "../../../../actors/outbox/relay/queue.ts";
import { RetainedAges } from "../../../../actors/outbox/relay/retained/ages.ts";
import { type OutboxState, Relay, type RelayDeps } from "../../../../actors/outbox/relay/relay.ts";
import { Connection } from "../../../../lib/postgres/connection.ts";
import sql from "../../../../lib/postgres/outbox.sql" with { type: "text" };
import { ratesOf } from "../../../../lib/settings/rates.ts";
import { loadEvents } from "../../../../lib/store/events/event_store.ts";
import { checkReceipt } from "../../../../actors/ingest/receipts.ts";
import { makeRelayedEvents } from "../../../../actors/ingest/relayed_events.ts";
import { limiterOf } from "../../../../routes/app.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { type Api, withApi } from "../../../routes/api/support.ts";
import { type PgOptions, PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { events } from "../../../support/rows.ts";
import { eventually } from "../../../support/within.ts";
import { sharedPostgres } from "../../../support/shared_postgres.ts";

export interface Event {
  type: string;
  owner: string;
  sequence: number | null;
  channels?: string[];
  low?: true;
  headers?: Record<string, string> | undefined;
  /** The text of each older form. */
  forms?: string[];
  data: { n?: number };
  /** The envelope. */
  text: string;
}

export interface World {
  api: Api;
  server: PgServer;
  /** A session of the application. */
  open(url?: string): Promise<Connection>;
  relay(changes?: Partial<RelayDeps>): Relay;
  /** The service, as a relay of its process sees it. */
  send: RelayDeps["send"];
  /** What relays told last. */
  told(): OutboxState | undefined;
  /** What relays reported as failed. */
  failures: string[];
  /** When databases could be worked with. */
  works: string[];
  register(type: string): Promise<void>;
  /** Events that the service has, in the order in which it took them. */
  arrived(): Promise<Event[]>;
  /** Waits for as many. */
  all(count: number): Promise<Event[]>;
}

/** Tests that need a server. They are left out where there is no PostgreSQL. */
export const postgres = { ignore: whyNoPostgres !== null };
if (whyNoPostgres !== null) console.warn(`Tests of the outbox are left out. ${whyNoPostgres}`);

/** Runs a test on the file's server. @param own of a server that it needs for itself */
export const outbox = (body: (w: World) => Promise<void>, own?: PgOptions): () => Promise<void> =>
  withApi(async (api) => {
    await using ownServer = own && await PgServer.start(own);
    const server = ownServer ?? await sharedPostgres();
    await using w = new OutboxWorld(api, server);
    const connection = await w.open();
    await connection.run(sql);
    await w.register("order.paid");
    await body(w);
  }, { rates: ratesOf({ PM_EVENTS_PER_SECOND: 0, PM_EVENT_BYTES_PER_SECOND: 0 }) });

class OutboxWorld implements World, AsyncDisposable {
  readonly failures: string[] = [];
  readonly works: string[] = [];
  readonly #open: Connection[] = [];
  readonly #relays: Relay[] = [];
  #told: OutboxState | undefined;

  readonly send: RelayDeps["send"];

  constructor(readonly api: Api, readonly server: PgServer) {
    this.send = makeRelayedEvents(api.services, limiterOf(api.services));
  }

  async open(url = this.server.url()): Promise<Connection> {
    const connection = await Connection.open(url, postgresPorts);
    this.#open.push(connection);
    return connection;
  }

  relay(changes: Partial<RelayDeps> = {}): Relay {
    const relay = new Relay({
      url: this.server.url(),
      service: this.api.services.outboxes.service,
      relayer: async () => ({ store: await this.api.services.outboxes.storeId(), environment: "test" }),
      ports: { ...postgresPorts, now: () => this.api.now },
      send: this.send,
      check: (receipt, tenants, withdrawnAfter) =>
        checkReceipt(this.api.services.kv, receipt, tenants, { withdrawnAfter }),
      tell: async (state) => void (this.#told = state),
      failed: (what, error, fault) =>
        void this.failures.push(`${fault === undefined ? what : `${what} ${fault}`}: ${error}`),
      works: (again) => void this.works.push(again ? "again" : "first"),
      ...changes,
    });
    this.#relays.push(relay);
    relay.start();
    return relay;
  }

  told = () => this.#told;

  async register(type: string): Promise<void> {
    await this.api.services.eventTypes.put("platform", {
      name: type,
      description: "",
      schema: true,
      example: 1,
    });
  }

  async arrived(): Promise<Event[]> {
    const { kv } = this.api, keys = (await events(kv)).map(({ key }) => key);
    const stored = await loadEvents(kv, keys);
    return keys.flatMap((key) => {
      const event = stored.get(key)!;
      if (event.kind !== "custom") return [];
      const text = new TextDecoder().decode(event.body!), { type, sequence, data } = JSON.parse(text);
      return [{
        type,
        sequence,
        data,
        owner: event.owner,
        text,
        ...event.channels && { channels: event.channels },
        ...event.low && { low: event.low },
        ...event.extras &&
          {
            headers: event.extras.headers,
            forms: event.extras.forms.map(({ data }) => new TextDecoder().decode(data)),
          },
      }];
    });
  }

  async all(count: number): Promise<Event[]> {
    return await eventually(`${count} events arrive`, async () => {
      const found = await this.arrived();
      return found.length >= count && found;
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#relays.map((relay) => relay.stop()));
    for (const connection of this.#open) connection.close();
  }
}

/** Emits an event in a transaction of its own, or in the one that is open. */
export const emit = (
  connection: Connection,
  owner: string | null,
  data: unknown = {},
  { tenant = "customer_42", type = "order.paid", id = null as string | null } = {},
) =>
  connection.rows<{ id: string }>("select pylota.emit($1, $2, $3, $4, $5) as id", [
    tenant,
    owner,
    type,
    typeof data === "string" ? data : JSON.stringify(data),
    id,
  ]);

/** Waits until the relay has recorded every event as sent. */
export async function drained(app: Connection): Promise<void> {
  await eventually(
    "the outbox is empty",
    async () => (await app.rows("select from pylota.outbox limit 1")).length === 0,
  );
}

/** The `n` of an owner's events in the service, by sequence. */
export async function numbersOf(w: World, owner: string): Promise<number[]> {
  const own = (await w.arrived()).filter((event) => event.owner === owner);
  return own.sort((a, b) => a.sequence! - b.sequence!).map(({ data }) => data.n!);
}

/** A relay's session, without the relay. @param clock monotonic ms */
export const queueOver = (
  connection: Connection,
  service: string,
  clock: () => number = postgresPorts.clock,
): Promise<Queue> =>
  Queue.over(connection, service, { ages: new RetainedAges(clock), now: postgresPorts.now });

/** Relays what waits with a new relay, which then stops. @returns the numbers of the events that it sent */
export async function relayAll(
  w: World,
  app: Connection,
  changes: Partial<RelayDeps> = {},
): Promise<number[]> {
  const sent: number[] = [];
  const relay = w.relay({
    async send(events, ...rest) {
      const results = await w.send(events, ...rest);
      sent.push(...events.map((event) => JSON.parse(event).data.n));
      return results;
    },
    ...changes,
  });
  await eventually("the relay is idle", () => !relay.busy);
  await drained(app);
  await relay.stop();
  return sent;
}
