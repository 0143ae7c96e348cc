/** An endpoint with an alert recipient, a second endpoint that hears about it, and the count of each minute. */
import { MINUTE_MS, SECOND_MS } from "../../../../lib/limits.ts";
import { HOOK, scene } from "../../alerts/support.ts";

const WATCHER = "https://watcher.example.com/in";
export const BAD = "invoice.paid", GOOD = "order.paid";

class Watched {
  /** The events about the endpoint. */
  told = [];

  constructor(s) {
    Object.assign(this, { s, w: s.w, path: `/v1/webhooks/${s.endpoint.id}` });
    s.w.net.at(WATCHER, ({ body }) => (this.told.push(JSON.parse(body)), 200));
    s.w.net.at(HOOK, ({ body }) => JSON.parse(body).type === BAD ? 422 : 200);
  }

  get notified() {
    return [this.told.map(({ type }) => type.replace("endpoint.", "")), this.s.mail.alerts()];
  }

  call(method, path, body?) {
    return this.w.done(this.s.site.ok(method, this.path + path, body));
  }

  async send(count, event = {}, owner = "owner") {
    const appended = await this.w.append(this.s.tenant, Array(count).fill(event), owner);
    await this.w.advance(3 * SECOND_MS);
    return appended;
  }

  /** @returns the reasons of its status after each minute, without repetitions */
  async minutes(count) {
    const seen = [];
    for (let i = 0; i < count; i++) {
      await this.w.advance(MINUTE_MS - 2 * SECOND_MS);
      await this.w.done(this.w.isolates.at(-1).system.backlog.sample());
      await this.w.advance(2 * SECOND_MS);
      seen.push(await this.reason());
    }
    return seen.filter((reason, i) => reason !== seen[i - 1]);
  }

  /** The response has the endpoint's row from before the request's own count. */
  async reason() {
    return (await this.call("GET", "")).status_reason;
  }

  async incidents() {
    const { incidents } = await this.w.done(this.s.site.ok("GET", "/v1/status"));
    return incidents.map(({ fault, status, summary }) => `${fault} ${status}: ${summary}`);
  }
}

export const watched = (settings, body) =>
  scene(async (s) => {
    const e = new Watched(s);
    await e.call("PATCH", "", { retry_schedule: [7_200], ...settings });
    await s.w.endpoint(s.tenant, WATCHER, {
      events: ["endpoint.degraded", "endpoint.failing", "endpoint.recovered"],
    });
    await s.subscribe();
    await e.send(1);
    await body(e, s);
  });
