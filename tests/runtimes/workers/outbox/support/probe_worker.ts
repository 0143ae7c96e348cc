/** A Durable Object that uses the client in the ways that the example does not. `POST /{object}/{action}` runs one. */
import { Outbox, type OutboxStorage } from "../../../../../clients/js/durable_object.js";
import { Pylota, verify } from "../../../../../clients/js/index.js";

interface Binding {
  fetch(request: Request | string, init?: RequestInit): Promise<Response>;
}

interface Env {
  PROBE: { getByName(name: string): Binding };
  PYLOTA_URL: string;
  PYLOTA_KEY: string;
}

interface Context {
  id: { name: string };
  abort(): void;
  storage: OutboxStorage & {
    kv: { get<T>(key: string): T | undefined; put(key: string, value: unknown): void };
    transaction(work: () => Promise<void>): Promise<void>;
  };
  /** Service bindings to this Worker's own entry points. */
  exports: { default: Binding };
}

/** A host that only the service binding reaches. */
const BOUND_URL = "http://pylota.invalid";
const TENANT = "customer_42", TYPE = "order.paid";

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    const { origin, pathname } = new URL(request.url);
    if (origin === BOUND_URL) return fetch(env.PYLOTA_URL + pathname, request);
    if (pathname === "/") return new Response(null, { status: 404 });
    return env.PROBE.getByName(pathname.split("/")[1]!).fetch(request);
  },
};

export class Probe {
  readonly #instance = crypto.randomUUID();
  readonly #outbox: Outbox;
  /** By the outbox, as they are billed. */
  #rowsWritten = 0;

  constructor(readonly ctx: Context, readonly env: Env) {
    const options = { url: BOUND_URL, fetch: ctx.exports.default };
    this.#outbox = new Outbox(this.#counting(ctx.storage), env.PYLOTA_KEY, options);
  }

  #counting(storage: OutboxStorage): OutboxStorage {
    const exec: OutboxStorage["sql"]["exec"] = (...statement) => {
      const cursor = storage.sql.exec(...statement), rows = cursor.toArray();
      this.#rowsWritten += (cursor as unknown as { rowsWritten: number }).rowsWritten;
      return { toArray: () => rows };
    };
    return {
      sql: { exec },
      transactionSync: (work) => storage.transactionSync(work),
      getAlarm: () => storage.getAlarm(),
      setAlarm: (time) => (this.#rowsWritten++, storage.setAlarm(time)),
      deleteAlarm: () => (this.#rowsWritten++, storage.deleteAlarm()),
      deleteAll: () => storage.deleteAll(),
      sync: () => storage.sync(),
    };
  }

  #emit(data: object): void {
    const owner = this.ctx.id.name;
    this.#outbox.emit(TENANT, TYPE, { order_id: owner, ...data }, { owner });
  }

  async fetch(request: Request): Promise<Response> {
    const { storage } = this.ctx, outbox = this.#outbox, input = await request.json();
    const undo = () => {
      this.#emit({ undone: true });
      throw new Error("undo");
    };
    const actions: Record<string, () => unknown> = {
      emit: () => input.forEach((data: object) => this.#emit(data)),
      undoSync: () => storage.transactionSync(undo),
      undoAsync: () => storage.transaction(async () => undo()),
      emitAsync: () => storage.transaction(async () => this.#emit(input)),
      setAlarm: () => (storage.kv.put("firstRun", input.firstRun), outbox.setAlarm(Date.now() + input.inMs)),
      setPlatformAlarm: () => storage.setAlarm(Date.now() + input.inMs),
      deleteAll: () => outbox.deleteAll(),
      deleteStorage: () => storage.deleteAll(),
      send: () => new Pylota(this.env.PYLOTA_KEY, { url: this.env.PYLOTA_URL }).send(TENANT, TYPE, input),
      verify: () => verify(input.key, input.headers, input.body, { endpointId: input.endpointId }),
      state: async () => ({
        ...outbox.status(),
        instance: this.#instance,
        rowsWritten: this.#rowsWritten,
        alarm: await storage.getAlarm(),
        ownAlarm: outbox.getAlarm(),
        tables: storage.sql.exec("select name from sqlite_master where name like 'pylota%'").toArray().length,
      }),
    };
    try {
      return Response.json(await actions[new URL(request.url).pathname.split("/")[2]!]!() ?? null);
    } catch (error) {
      return Response.json({ thrown: (error as Error).message });
    }
  }

  alarm(): Promise<void> {
    return this.#outbox.alarm(async ({ retryCount }) => {
      const firstRun = retryCount === 0 && this.ctx.storage.kv.get("firstRun");
      if (firstRun === "throws") throw new Error("the first run fails");
      if (firstRun === "crashes") this.ctx.abort();
      if (firstRun === "hangs") {
        console.log("the handler hangs");
        await new Promise((resume) => setTimeout(resume, 600_000));
      }
      this.#emit({ retryCount, instance: this.#instance });
    });
  }
}
