/** An outbox on a real SQLite that sends to the real API. Faked are the clock, the alarm's scheduler and the network. */
import assert from "node:assert/strict";
import { type AlarmHandler, Outbox } from "../../../../../clients/js/durable_object.js";
import { type Api, type ApiOptions, type Json, withApi } from "../../../../routes/api/support.ts";
import { SqliteStorage } from "./sqlite_storage.ts";

export const TENANT = "customer_42", TYPE = "order.paid", UNKNOWN_TYPE = "order.shipped";
const URL = "http://api.pylota.dev", MAX_ALARMS = 500;

/** Takes a request's place. `forward` sends it on to the API. */
export type Network = (request: Request, forward: () => Promise<Response>) => Response | Promise<Response>;

export class Rig {
  outbox: Outbox;
  handler: AlarmHandler | undefined;
  network: Network | null = null;
  readonly requests: { at: number; bytes: number; events: Json[] }[] = [];
  /** The data of the events that the API has stored, in that order. */
  readonly accepted: Json[] = [];
  readonly logged: string[] = [];

  constructor(readonly api: Api, readonly storage: SqliteStorage, readonly key: string) {
    this.outbox = this.restart();
  }

  /** A new instance on the same storage, as after an eviction. @param Class that of another release */
  restart(timeoutMs?: number, Class: typeof Outbox = Outbox): Outbox {
    const fetch = (url: string, init: RequestInit) =>
      this.#fetch(new Request(url, init), init.body as string);
    return this.outbox = new Class(this.storage, this.key, { url: URL, fetch: { fetch }, timeoutMs });
  }

  async #fetch(request: Request, body: string): Promise<Response> {
    const { events } = JSON.parse(body);
    this.requests.push({ at: this.api.now, bytes: new TextEncoder().encode(body).length, events });
    const forward = async () => {
      const response = await this.api.fetch(request), { data = [] } = await response.clone().json();
      this.accepted.push(
        ...data.flatMap((one: Json, i: number) => one.duplicate === false ? [events[i].data] : []),
      );
      return response;
    };
    return await (this.network ? this.network(request, forward) : forward());
  }

  emit(owner: string | undefined, data: unknown, type = TYPE): string {
    return this.outbox.emit(TENANT, type, data, { owner });
  }

  async register(type: string): Promise<void> {
    const call = { key: this.key, body: { schema: {}, example: {} } };
    const { status, text } = await this.api.call("PUT", `/v1/event-types/${type}`, call);
    assert.equal(status, 201, text);
  }

  /** Moves the clock to the alarm, and runs it. */
  async fireAlarm(): Promise<void> {
    assert.ok(this.storage.alarm !== null, "an alarm is set");
    this.api.now = Math.max(this.api.now, this.storage.alarm);
    await this.storage.deleteAlarm();
    await this.outbox.alarm(this.handler);
  }

  /** Lets time pass, with every alarm in it. */
  async advance(ms: number): Promise<void> {
    const end = this.api.now + ms;
    for (let alarms = 0; (this.storage.alarm ?? Infinity) <= end; alarms++) {
      assert.ok(alarms < MAX_ALARMS, "the alarm does not spin");
      await this.fireAlarm();
    }
    this.api.now = Math.max(this.api.now, end);
  }
}

export function withRig(body: (rig: Rig) => Promise<void>, options?: ApiOptions): () => Promise<void> {
  return withApi(async (api) => {
    using storage = new SqliteStorage();
    const { now } = Date, { error, warn } = console;
    try {
      Date.now = () => api.now;
      const rig = new Rig(api, storage, (await api.key()).secret);
      console.error = console.warn = (...parts) => void rig.logged.push(parts.join(" "));
      await rig.register(TYPE);
      await body(rig);
    } finally {
      Date.now = now;
      Object.assign(console, { error, warn });
    }
  }, options);
}

export const range = (count: number): number[] => Array.from({ length: count }, (_, n) => n);
