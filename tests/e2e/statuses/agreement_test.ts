/** A property: whatever happens to an endpoint, the API, the trace, the command, the console and the portal agree. */
import assert from "node:assert/strict";
import { REVIEW_EVERY_MS } from "../../../actors/delivery/degradation/monitor.ts";
import { ENDPOINT_REASONS } from "../../../actors/delivery/endpoints/status.ts";
import { DELIVERY_REASONS } from "../../../actors/delivery/history/status.ts";
import { DELIVERY_STATUSES } from "../../../lib/events/statuses.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { HANDOVER_AFTER_MS } from "../../../lib/store/rows/jobs.ts";
import { siteOf } from "../../actors/accounts/deletion/support.ts";
import { seeded } from "../../support/manual_time.ts";
import { fc, runs } from "../../support/runs.ts";
import { Visitor } from "../../routes/console/support.ts";
import { terminalFor } from "../../cli/commands/daily/support.ts";
import { type Answer, response } from "../../support/network.ts";
import { world } from "../../support/world.ts";
import { agreedOnDeliveries, agreedOnEndpoint, badges, type Surfaces } from "./surfaces.ts";
import { sized } from "../../support/sizes.ts";

const URL = "https://hooks.example.com/in";
/** An endpoint's page lists a first attempt once it has left its Fanout job. */
const STEP_MS = HANDOVER_AFTER_MS + SECOND_MS;
const MAX_RANDOM_STEPS = sized(4, 20);

/** Actions, and then the reason of the endpoint's status, and the status and reason of its newest delivery. */
type Step = [actions: string, endpoint?: string, delivery?: string];

const TOURS: Step[][] = [[
  ["send", "no_incident", "succeeded delivered"],
  ["reject send", "no_incident", "retrying backoff"],
  ["disable", "disabled_manually", "failed endpoint_disabled"],
  ["send", "disabled_manually", "missed endpoint_disabled"],
  ["enable pause send", "paused_manually", "waiting endpoint_paused"],
  ["unsubscribe", "paused_manually", "waiting endpoint_paused"],
  ["send subscribe", "paused_manually", "none not_matched"],
  ["send cancel", "paused_manually", "cancelled cancelled"],
  ["resume suspend send", "partner_suspended", "waiting partner_suspended"],
  ["reactivate wait wait", "no_incident", "failed no_retry_left"],
  ["breakCode send", "transformation_failing", "waiting waiting_for_code"],
  ["skipByCode", "no_incident", "skipped skipped_by_code"],
  ["removeCode throttle send send", "throttled", "waiting throttled"],
  ["accept resend", "no_incident", "succeeded delivered"],
  ["goAway send", "disabled_automatically", "failed endpoint_disabled"],
], [
  ["slowDown send", "nothing_delivered", "waiting in_flight"],
  ["review goDown burst", "attempts_failing", "retrying backoff"],
  ["accept limit send", "catching_up"],
  ["send send", "catching_up", "waiting rate_limited"],
  ["unlimit wait order reject send send", "no_incident", "waiting waiting_in_order"],
  ["erase wait wait", "no_incident", "failed event_unavailable"],
], [
  ["rejectType burst review", "types_failing"],
  ["requireVerification send", "unverified", "waiting endpoint_paused"],
], [
  [`rejectShare ${"send ".repeat(40)}review review`, "share_failing"],
], [
  ["order send reject send accept burst wait", "blocked_in_order", "waiting waiting_in_order"],
  ["cancel", "no_incident", "cancelled cancelled"],
], [
  ["send crawl burst wait wait wait wait", "rate_limited", "waiting rate_limited"],
], [
  ["order takeLong burst burst wait wait wait wait", "receiver_slow", "waiting waiting_in_order"],
], [
  ["retryLater rejectFew flood wait wait wait wait", "retries_waiting"],
], [
  ["send pause send stall resume wait wait wait wait", "service_delayed"],
], [
  ["goDown burst review cancel", "attempts_failing", "cancelled cancelled"],
]];

function walk(seed: number, steps: readonly Step[]): Promise<void> {
  return world(async (w) => {
    const partner = await w.partner(),
      tenant = await w.tenant(partner),
      site = await siteOf(w),
      unit = seeded(seed);
    for (const type of ["paid", "sent"]) {
      await site.ok("PUT", `/v1/event-types/order.${type}`, { schema: true, example: 1 });
    }
    const { id } = await w.endpoint(tenant, URL, { events: ["order.*"], retry_schedule: [120] });
    await using cli = terminalFor(site.fetch, site.token);
    const operator = new Visitor(site), customer = new Visitor(site), base = `/v1/webhooks/${id}`;
    const s: Surfaces = {
      site,
      cli,
      operator,
      customer,
      id,
      tenant: tenant.id,
      pick: (all) => all[Math.floor(unit() * all.length)]!,
    };
    await operator.signIn(site.token);
    await customer.enter(
      (await site.ok("POST", `/v1/tenants/${tenant.id}/portal-links`, { mode: "manage" })).url,
    );

    /** In a random order, an action may not apply to the endpoint's state. */
    const call = (method: string, path: string, body?: unknown) => async (): Promise<void> => {
      const { status, text } = await site.ask(method, path, body);
      assert.ok(status < 300 || status === 404 || status === 409, text);
    };
    const patch = (body: object) => call("PATCH", base, body),
      respond = (answer: Answer) => () => w.net.at(URL, answer);
    const code = (result: string) =>
      call("PUT", `${base}/transformation`, { code: `export default (event) => (${result})` });
    let newest = "none";
    const actions: Record<string, () => unknown> = {
      send: async () => newest = (await w.append(tenant))[0]!.id,
      burst: () => w.append(tenant, Array(10).fill([{ type: "order.sent" }, {}]).flat()),
      flood: () => w.append(tenant, 60),
      stall: () => w.done(w.first.system.flow.pump.stop()),
      crawl: patch({ max_per_second: 0.02 }),
      retryLater: patch({ retry_schedule: [3_600] }),
      takeLong: () => w.net.at(URL, () => w.later(14 * SECOND_MS, 200)),
      rejectFew: () => w.net.at(URL, (_, nth) => nth % 6 === 1 ? 422 : 200),
      erase: () => call("DELETE", `/v1/events/${newest}/payload`)(),
      accept: respond(200),
      reject: respond(422),
      goDown: respond(503),
      goAway: respond(410),
      throttle: respond(response(429, "60")),
      slowDown: () => w.net.at(URL, () => w.later(2 * STEP_MS, 200)),
      rejectType: () => w.net.at(URL, ({ body }) => body.includes("order.paid") ? 422 : 200),
      rejectShare: () => w.net.at(URL, (_, nth) => nth % 3 === 1 ? 500 : 200),
      disable: patch({ enabled: false }),
      enable: patch({ enabled: true }),
      pause: patch({ paused: true }),
      resume: patch({ paused: false }),
      unsubscribe: patch({ events: ["order.sent"] }),
      subscribe: patch({ events: ["order.*"] }),
      limit: patch({ max_per_second: 0.2 }),
      unlimit: patch({ max_per_second: null }),
      order: patch({ ordering: "owner" }),
      requireVerification: patch({ require_verification: true }),
      suspend: call("PATCH", `/v1/partners/${partner}`, { status: "suspended" }),
      reactivate: call("PATCH", `/v1/partners/${partner}`, { status: "active" }),
      breakCode: code("event.data.no.field"),
      skipByCode: code("{ body: 1, cancel: true }"),
      removeCode: call("DELETE", `${base}/transformation`),
      cancel: call("POST", `${base}/cancellations`, {}),
      resend: call("POST", `${base}/resend`, {}),
      review: () => w.advance(2 * REVIEW_EVERY_MS),
      wait: () => w.advance(1.5 * MINUTE_MS),
    };
    for (const [i, [names, ofEndpoint, ofDelivery]] of steps.entries()) {
      try {
        for (const name of names.split(" ")) {
          await actions[name]!();
          await w.advance(10);
        }
        await w.advance(STEP_MS);
        await w.done(w.first.system.backlog.sample()); // A request's own count would change the status between two surfaces.
        const endpoint = await agreedOnEndpoint(s), [delivery] = await agreedOnDeliveries(s);
        assert.deepEqual([endpoint, delivery], [ofEndpoint ?? endpoint, ofDelivery ?? delivery]);
      } catch (cause) {
        throw new Error(`after ${steps.slice(0, i + 1).map(([names]) => names).join(", ")}`, { cause });
      }
    }
  }, { seed });
}

Deno.test("statuses: all surfaces agree on tours through every status and reason", async (t) => {
  for (const [i, tour] of sized([TOURS[0]!.slice(0, 5)], TOURS).entries()) {
    await t.step(`tour ${i}`, () => walk(i, tour));
  }
  const reached = TOURS.flat().flatMap(([, endpoint, delivery = ""]) => [endpoint, ...delivery.split(" ")]);
  const all = [...Object.keys(ENDPOINT_REASONS), ...DELIVERY_STATUSES, ...DELIVERY_REASONS];
  // These last only while the pipeline is stopped, overloaded or broken.
  const notReached = ["dead_lettered", "waiting_for_fan_out", "queued", "unknown"];
  assert.deepEqual(all.filter((word) => !reached.includes(word)), ["deleted", ...notReached]);
});

Deno.test("statuses: what waited for a deleted endpoint is cancelled, on its badge and in its tab", () =>
  world(async (w) => {
    const tenant = await w.tenant(),
      { id } = await w.endpoint(tenant, URL),
      site = await siteOf(w),
      visitor = new Visitor(site);
    w.net.at(URL, 500);
    await w.done(w.append(tenant));
    await site.ok("DELETE", `/v1/webhooks/${id}`);
    await visitor.signIn(site.token);
    const tab = (status: string) =>
      badges(visitor, `/console/endpoints/${id}?status=${status}`, '<li id="delivery-');
    assert.deepEqual([await tab("cancelled"), await tab("retrying")], [["cancelled"], [undefined]]);
  }));

Deno.test("statuses: all surfaces agree at each step of a random walk", async () => {
  // Without these, most of a walk would be spent at an endpoint that sends nothing.
  const undoing = fc.constantFrom("enable", "resume", "reactivate", "removeCode", "resend");
  const any = fc.constantFrom(...TOURS.flat().flatMap(([actions]) => [...new Set(actions.split(" "))]));
  const step = fc.tuple(fc.oneof(any, undoing), any).map((names): Step => [names.join(" ")]);
  const steps = fc.array(step, { maxLength: MAX_RANDOM_STEPS, size: "max" });
  await fc.assert(fc.property(fc.nat(), steps, walk), { ...runs(2), plugins: [fc.unbiased()] });
});
