/** Asks every surface for the statuses of one endpoint and of its newest deliveries, and compares them with the API's. */
import assert from "node:assert/strict";
import { PAGE_ROWS } from "../../../routes/console/pages/delivery/query.ts";
import type { Site } from "../../actors/accounts/deletion/support.ts";
import type { Json } from "../../routes/api/support.ts";
import { incidentsOn } from "../../routes/console/incidents.ts";
import type { Visitor } from "../../routes/console/support.ts";
import type { Terminal } from "../../cli/commands/daily/support.ts";

export interface Surfaces {
  site: Site;
  cli: Terminal;
  operator: Visitor;
  customer: Visitor;
  tenant: string;
  id: string;
  pick<T>(items: readonly T[]): T;
}

/** Each status of the API, as a badge and in Svix's API. */
const WORDS: Record<string, [badge: string, svix?: string]> = {
  waiting: ["pending", "pending"],
  retrying: ["retrying", "sending"],
  succeeded: ["delivered", "success"],
  failed: ["failed", "fail"],
  missed: ["failed", "fail"],
  cancelled: ["cancelled", "canceled"],
  skipped: ["skipped", "canceled"],
  none: ["skipped"],
};
const TABS = { failing: "failing", degraded: "degraded", off: "disabled" };

/** The first badge after each marker. Undefined: the page lacks the marker. */
export async function badges(
  visitor: Visitor,
  path: string,
  ...markers: string[]
): Promise<(string | undefined)[]> {
  const { status, text } = await visitor.get(path);
  assert.equal(status, 200, path);
  return markers.map((marker) => new RegExp(`${marker}.*?data-status="(\\w+)"`, "s").exec(text)?.[1]);
}

/** @returns the reason of its status */
export async function agreedOnEndpoint(s: Surfaces): Promise<string> {
  const { site, cli, tenant, id } = s, { status, status_reason } = await site.ok("GET", `/v1/webhooks/${id}`);
  const [listed] = (await site.ok("GET", "/v1/webhooks?include_tenants=true")).data;
  assert.deepEqual([listed.status, listed.status_reason], [status, status_reason]);
  assert.match((await cli.run(`endpoints list --tenant ${tenant}`)).out, new RegExp(`${id} +${status}\\b`));
  for (
    const filter of [
      status,
      s.pick(["new", "healthy", "degraded", "failing", "recovering", "paused", "disabled"]),
    ]
  ) {
    const { data } = await site.ok("GET", `/v1/webhooks?include_tenants=true&status=${filter}`);
    assert.deepEqual([filter, data.length], [filter, filter === status ? 1 : 0]);
  }
  assert.match(
    (await cli.run(`endpoints show ${id}`)).out,
    new RegExp(`status:? +${status} .${status_reason}`),
  );
  // An incident's badge is its endpoint's status, or that of its undelivered events.
  const { rows } = await incidentsOn(s.operator, "/console/platform");
  for (const one of rows) assert.ok([status, "pending", "retrying", "failed"].includes(one.status), one.text);
  const row = `row-link[^>]*${id}`,
    [tab, ofTab] = Object.entries(TABS).find(([, one]) => one === status) ?? s.pick(Object.entries(TABS));
  for (const [visitor, scope] of [[s.operator, "platform"], [s.customer, tenant]] as const) {
    const path = `/console/${scope}/endpoints`;
    assert.deepEqual([scope, await badges(visitor, path, row)], [scope, [status]]);
    const [inTab] = await badges(visitor, `${path}?state=${tab}`, row);
    assert.deepEqual([scope, tab, inTab], [scope, tab, status === ofTab ? status : undefined]);
    assert.deepEqual(await badges(visitor, `/console/endpoints/${id}`, "<h1"), [status]);
  }
  return status_reason;
}

/** @returns the status and reason of each delivery, newest first */
export async function agreedOnDeliveries(s: Surfaces): Promise<string[]> {
  const { site, cli, tenant, id } = s, query = `tenant_id=${tenant}&type=order.*`;
  const list = async (more = ""): Promise<Json[]> =>
    (await site.ok("GET", `/v1/events?${query}&limit=${PAGE_ROWS}${more}`)).data;
  const events = await list(), ids: string[] = events.map((one) => one.id);
  if (events.length === 0) return [];
  const statuses: string[] = events.map(({ delivery }) => delivery.status),
    words = statuses.map((one) => WORDS[one]![0]);
  const among = (found: Json[]): Json[] => ids.map((event) => found.find((one) => one.id === event));

  const traces = await Promise.all(
    ids.map(async (event) => (await site.ok("GET", `/v1/events/${event}/trace`)).endpoints[0]),
  );
  assert.deepEqual(traces.map(({ status }) => status), statuses);
  const { data: messages } = await site.ok(
    "GET",
    `/api/v1/app/${tenant}/endpoint/${id}/msg?expanded_statuses=true`,
  );
  assert.deepEqual(
    ids.map((event) => messages.find((one: Json) => one.id.endsWith(event.slice(4)))?.statusText),
    statuses.map((one) => WORDS[one]![1]),
  );
  const { out } = await cli.run(`events list --type order.* --limit ${PAGE_ROWS}`);
  assert.deepEqual(out.trim().split("\n").slice(1).map((line) => line.split(" ").at(-1)), statuses);
  for (const filter of new Set([...statuses, s.pick(Object.keys(WORDS))])) {
    if (filter === "none") continue;
    const found = among(await list(`&delivery_status=${filter}`)).map((one) => one?.delivery.status);
    assert.deepEqual(found, statuses.map((one) => one === filter ? one : undefined));
  }

  const i = s.pick([0, s.pick([...ids.keys()])]), word = words[i]!;
  const traced = /status: (\w+)/.exec((await cli.run(`events trace ${ids[i]}`)).out)?.[1] ?? "none";
  assert.equal(traced, statuses[i]);
  const ofEndpoint = words.map((one, i) => statuses[i] === "none" ? undefined : one);
  for (const visitor of [s.operator, s.customer]) {
    assert.deepEqual(await badges(visitor, `/console/events/${ids[i]}`, "event-status", "<tr data-state"), [
      word,
      word,
    ]);
    // The list of events has no tab for skipped ones.
    const tab = word === "skipped" ? "" : s.pick(["", word]);
    for (
      const [path, marker, all] of [[`${tenant}/events`, '<tr id="evt_', words], [
        `endpoints/${id}`,
        'id="delivery-',
        ofEndpoint,
      ]] as const
    ) {
      const shown = await badges(
        visitor,
        `/console/${path}?type=order.*&status=${tab}`,
        ...ids.map((one) => marker + one.slice(4)),
      );
      assert.deepEqual([path, tab, shown], [
        path,
        tab,
        all.map((one) => tab === "" || one === tab ? one : undefined),
      ]);
    }
  }
  return traces.map(({ status, status_reason }) => `${status} ${status_reason}`);
}
