/** An application in the real workerd, the service as a process, and a receiver that gets each owner's events in order. */
import assert from "node:assert/strict";
import example from "../../../../../examples/durable-object/wrangler.json" with { type: "json" };
import { bundleWorker } from "../../../../../tools/workers/bundle_worker.ts";
import { type Call, expecting, type Json, makeApi } from "../../../../e2e/process/support/api.ts";
import {
  FIRST_KEY,
  makePlace,
  type Process,
  startService,
  statusOf,
} from "../../../../e2e/process/support/process.ts";
import { startReceiver } from "../../../../e2e/process/support/receiver.ts";
import { freePort } from "../../../../support/free_port.ts";
import { eventually } from "../../../../support/within.ts";
import { spawnWorkerd } from "../../support/workerd.ts";

export const SHOP = { entry: `examples/durable-object/${example.main}`, wrangler: example };
export const PROBE = {
  entry: "tests/runtimes/workers/outbox/support/probe_worker.ts",
  wrangler: { ...example, durable_objects: { bindings: [{ name: "PROBE", class_name: "Probe" }] } },
};

export interface Service extends AsyncDisposable {
  url: string;
  call: Call;
  /** The receiver's signing secret. */
  secret: string;
  receiver: ReturnType<typeof startReceiver>;
  kill(): Promise<unknown>;
  start(): Promise<unknown>;
  /** The envelopes whose `order_id` is this owner, in the order of their arrival, once there are at least `count`. */
  received(owner: string, count: number): Promise<Json[]>;
}

/** With the tenant `customer_42` and these event types. */
export async function startOrderedService(types: readonly string[]): Promise<Service> {
  await using stack = new AsyncDisposableStack();
  const receiver = stack.use(startReceiver());
  const { env } = stack.use(await makePlace({ PM_ALLOWED_TARGETS: receiver.target }));
  let process: Process;
  const start = async () => process = await startService(env), kill = () => process.end("SIGKILL");
  await start();
  stack.defer(async () => void await kill());
  const call = makeApi(env.PM_PORT!, FIRST_KEY);
  await expecting(201, call("PUT", "/v1/tenants/customer_42", { name: "Customer 42" }));
  for (const type of types) await expecting(201, call("PUT", `/v1/event-types/${type}`, {}));
  const endpoint = { url: receiver.url("/in"), events: ["order.*"], ordering: "owner" };
  const { secret } = await expecting(201, call("POST", "/v1/tenants/customer_42/webhooks", endpoint));
  receiver.secrets.set("/in", secret);
  const received = (owner: string, count: number) =>
    eventually(`${count} events of ${owner} arrive`, () => {
      // Delivery is at least once: a killed service repeats a request under the same webhook-id.
      const bodies = new Map(receiver.arrivals.map(({ id, body }) => [id, body])).values();
      const events = [...bodies].map((body) => JSON.parse(body)).filter((event) =>
        event.data.order_id === owner
      );
      return events.length >= count && events;
    });
  const owned = stack.move(), url = `http://127.0.0.1:${env.PM_PORT}`;
  return {
    url,
    call,
    secret,
    receiver,
    kill,
    start,
    received,
    [Symbol.asyncDispose]: () => owned.disposeAsync(),
  };
}

export class Application implements AsyncDisposable {
  readonly #port = freePort();
  readonly call: Call = makeApi(this.#port, null);
  process!: Process;

  private constructor(readonly worker: typeof PROBE, readonly folder: string, readonly serviceUrl: string) {}

  static async start(worker: typeof PROBE, service: Service): Promise<Application> {
    const application = new Application(
      worker,
      await Deno.makeTempDir({ prefix: "pm-outbox-" }),
      service.url,
    );
    try {
      await bundleWorker(worker.entry, `${application.folder}/bundle.js`);
      await application.restart();
      return application;
    } catch (error) {
      await application[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** kill -9, and a new process on the same storage. No request reaches an object. */
  async restart(): Promise<void> {
    await this.process?.end("SIGKILL");
    const { folder, worker: { wrangler } } = this,
      env = { PYLOTA_URL: this.serviceUrl, PYLOTA_KEY: FIRST_KEY };
    this.process = spawnWorkerd({ script: `${folder}/bundle.js`, wrangler, port: this.#port, folder, env });
    await eventually("workerd listens", async () => {
      assert.ok(!this.process.ended, this.process.output);
      return await statusOf(`http://127.0.0.1:${this.#port}/`) === 404;
    });
  }

  /** Runs an action of `probe_worker.ts`. */
  probe(object: string, action: string, input: unknown = {}): Promise<Json> {
    return expecting(200, this.call("POST", `/${object}/${action}`, input));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.process?.end("SIGKILL");
    await Deno.remove(this.folder, { recursive: true });
  }
}
