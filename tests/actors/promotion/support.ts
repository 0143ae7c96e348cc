/** An installation with one tenant and a receiver, whose store is backed up, copied and promoted. */
import assert from "node:assert/strict";
import { backupCommands } from "../../../cli/backup/command.ts";
import { mintKey } from "../../../lib/api_key_text.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { type Json, listAll, makeApi, TYPE } from "../../e2e/process/support/api.ts";
import type { Env } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { type Outcome, type Running, World } from "../transfer/support.ts";

export class Site extends World {
  readonly receiver = startReceiver();
  readonly key = mintKey("test", realRandom).text;
  /** The service that was started last. */
  running!: Running;

  constructor() {
    super();
    Object.assign(this.env, { PM_ALLOWED_TARGETS: this.receiver.target });
  }

  /** Starts the live store with the tenant `shop`. */
  static async open(more: Env = {}): Promise<Site> {
    const site = new Site();
    await site.start("live", more);
    await site.ok("PUT", `/event-types/${TYPE}`, { schema: { type: "object" }, example: {} });
    await site.ok("PUT", "/tenants/shop", { name: "Shop" });
    return site;
  }

  override async start(name: string, more: Env = {}): Promise<Running> {
    return this.running = await super.start(name, { PM_FIRST_KEY: this.key, ...more });
  }

  call(method: string, path: string, body?: unknown, key = this.key) {
    return makeApi(this.running.port, key)(method, `/v1${path}`, body);
  }

  async ok(method: string, path: string, body?: unknown, key = this.key): Promise<Json> {
    const answer = await this.call(method, path, body, key);
    assert.ok(answer.status < 300, `${method} ${path}: ${answer.text}`);
    return answer.body;
  }

  async endpoint(name: string, more: Json = {}, tenant = "shop"): Promise<Json> {
    const body = { url: this.receiver.url(`/${name}`), events: [TYPE], ...more };
    const made = await this.ok("POST", `/tenants/${tenant}/webhooks`, body);
    this.receiver.secrets.set(`/${name}`, made.secret);
    return { ...made, path: `/webhooks/${made.id}` };
  }

  send(n: string, more: Json = {}): Promise<Json> {
    return this.ok("POST", "/events", { tenant: "shop", type: TYPE, data: { n }, ...more });
  }

  /** Starts the live store again without deliveries, so that new events wait. */
  async stopSending(more: Env = {}): Promise<void> {
    await this.running.stop();
    await this.start("live", { PM_DELIVERIES: "off", ...more });
  }

  /** `/path n` of each request, in order. */
  get arrived(): string[] {
    return this.receiver.arrivals.map(({ path, body }) => `${path} ${JSON.parse(body).data.n}`);
  }

  async arrives(...expected: string[]): Promise<void> {
    await eventually(`${expected} arrive`, () => expected.every((one) => this.arrived.includes(one)));
  }

  /** The reason of the hold. Null: the service delivers. */
  async hold(): Promise<string | null> {
    const { hold, delivering } = await this.ok("GET", "/status");
    assert.equal(delivering, hold === undefined);
    return hold?.reason ?? null;
  }

  /** Copies the live file by `backup`, to the store with this name. */
  async backUp(name = "copy"): Promise<void> {
    const env = { ...this.env, PM_STORE: this.path("live") };
    assert.equal((await this.run(backupCommands[0]!, [this.path(name)], env)).error, undefined);
  }

  promote(args: string[], more: Env = {}): Promise<Outcome> {
    return this.store("promote", args, { ...this.env, PM_STORE: this.path("copy"), ...more });
  }

  /** @returns the file */
  async exportAudit(edit = (entries: Json[]) => entries): Promise<string> {
    const entries = await listAll(makeApi(this.running.port, this.key), "/v1/audit-events");
    const file = `${this.folder}/audit.jsonl`;
    await Deno.writeTextFile(file, edit(entries).map((entry) => `${JSON.stringify(entry)}\n`).join(""));
    return file;
  }

  override async [Symbol.asyncDispose](): Promise<void> {
    await super[Symbol.asyncDispose]();
    await this.receiver[Symbol.asyncDispose]();
  }
}

/** `action result` of each change that a promotion has looked at. */
export function resultsOf({ result, error }: Outcome): string[] {
  assert.equal(error, undefined);
  return result.changes.map(({ action, result }: Json) => `${action} ${result}`);
}
