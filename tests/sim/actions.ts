/**
 * The steps of a script, done with the system's own functions. A step that finds nothing to act on does
 * nothing.
 */
import { FILTERS } from "./match.ts";
import { encodeEventRow, eventRowOf } from "../../lib/store/events/event_row.ts";
import { loadEvent } from "../../lib/store/events/event_store.ts";
import type { EventKey, IdentityId } from "../../lib/ids.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../lib/limits.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import type { PlaceRow } from "../../lib/store/rows/order.ts";
import { isNobody, type OwnerRef } from "../../lib/store/rows/owners.ts";
import { loss } from "../../lib/store/rows/recoveries.ts";
import { rotateSecret } from "../../actors/accounts/endpoints/credentials/rotation.ts";
import { createEndpoint, deleteEndpoint, updateEndpoint } from "../../actors/accounts/endpoints/endpoints.ts";
import { updatePartner } from "../../actors/accounts/tenants/tenancy.ts";
import { setTransformation } from "../../actors/accounts/endpoints/transformations.ts";
import { deleteEvents } from "../../actors/delivery/matching/erased_events.ts";
import type { ReplayRequest } from "../../actors/delivery/resend/resender.ts";
import type { Isolate } from "./isolate.ts";
import { MOODS } from "./acts.ts";
import { NEVER_FAILS, skipping } from "./code.ts";
import type { Wanted } from "./ingest/producers.ts";
import { emit, failover, failoverMidJob, longOutage, post } from "./ingest/steps.ts";
import { anyRetrySettings } from "./retry_rules.ts";
import { Rng } from "./rng.ts";
import type { Step, StepKind } from "./script.ts";
import { anyMood, anyOrder, type Cast, newHost, TYPES, wantedEndpoint } from "./setup.ts";
import type { World } from "./world.ts";

export interface Stage {
  world: World;
  cast: Cast;
  rng: Rng;
  isolate: Isolate;
}

export function act(world: World, cast: Cast, step: Step): void {
  const rng = new Rng(step.seed);
  const [isolate] = world.serving.length > 0 ? [rng.pick(world.serving)] : [];
  if (isolate === undefined) return;
  world.trace(`step ${step.kind} on ${isolate.name}`);
  world.tally.count(`step_${step.kind}`);
  const done = ACTIONS[step.kind]({ world, cast, rng, isolate });
  if (done) world.client(done, (error) => world.tally.count(`${step.kind}_failed_${(error as Error).name}`));
}

const ACTIONS: Record<StepKind, (stage: Stage) => Promise<unknown> | void> = {
  append: (s) => void s.world.producers.append(s.isolate, ...anyEvents(s, 1)),
  burst(s) {
    const { hotHandOff, maxPerEndpoint } = s.world.config;
    if (!hotHandOff && maxPerEndpoint > 1 && s.rng.chance(0.8)) return backlog(s);
    for (let i = s.rng.between(1, 4); i > 0; i--) {
      s.world.producers.append(
        s.isolate,
        ...anyEvents(s, s.rng.chance(0.1) ? s.rng.between(6, 16) : s.rng.between(1, 5)),
      );
    }
    return undefined;
  },
  append_twice: appendTwice,
  append_everywhere(s) {
    const [owner, wanted] = anyEvents(s, s.rng.between(1, 3));
    for (const isolate of s.world.serving) s.world.producers.append(isolate, owner, wanted);
  },
  big(s) {
    const [owner, wanted] = anyEvents(s, 1);
    s.world.producers.append(s.isolate, owner, wanted.map((event) => ({ ...event, padding: 70_000 })));
  },
  create_endpoint(s) {
    const scope = s.rng.pick(s.cast.scopes);
    return createEndpoint(s.isolate.system, scope, wantedEndpoint(s.world, s.cast, scope, s.rng), null);
  },
  disable: (s) => onEndpoint(s, (row) => updateEndpoint(s.isolate.system, row.id, { enabled: false }, null)),
  enable: (s) => onEndpoint(s, (row) => updateEndpoint(s.isolate.system, row.id, { enabled: true }, null)),
  pause: (s) => onEndpoint(s, (row) => updateEndpoint(s.isolate.system, row.id, { paused: true }, null)),
  go_on: (s) => onEndpoint(s, (row) => goOn(s.isolate, row.id)),
  cancel: (s) =>
    onEndpoint(s, (row) => {
      const choice = s.rng.chance(0.5) ? {} : { types: [s.rng.pick(TYPES)] };
      return s.isolate.system.deliveries.cancel(row.id, choice);
    }),
  reorder: (s) =>
    onEndpoint(s, async ({ id }) => {
      await updateEndpoint(
        s.isolate.system,
        id,
        s.rng.chance(0.4) ? { ordering: null } : anyOrder(s.rng),
        null,
      );
      s.isolate.system.deliveries.tend(id);
    }),
  skip({ world, rng, isolate }) {
    const places = [...world.model.jobs.places.values()];
    return places.length === 0 ? undefined : skip(world, isolate, rng.pick(places));
  },
  change_endpoint: (s) =>
    onEndpoint(s, (row) => {
      const patch = s.rng.chance(0.5)
        ? { url: `https://${newHost(s.world, s.cast, s.rng)}/moved` }
        : s.rng.chance(0.5)
        ? { filter: JSON.parse(s.rng.pick(["null", ...FILTERS.keys()])) }
        : { events: s.rng.chance(0.5) ? ["*"] : [s.rng.pick([...TYPES, "message.*"])] };
      // A new filter also gives it channels, or removes those it has.
      const channels = "filter" in patch ? (row.channels ? null : ["a"]) : undefined;
      return updateEndpoint(s.isolate.system, row.id, { ...patch, channels }, null);
    }),
  change_retries: (s) => onEndpoint(s, (row) => changeRetries(s, row)),
  delete_endpoint: (s) => onEndpoint(s, (row) => deleteEndpoint(s.isolate.system, row.id, null)),
  rotate: (s) =>
    onEndpoint(s, (row) => {
      if (s.rng.chance(0.15)) return void breakSecret(s, row);
      return rotateSecret(s.isolate.system, row.id, s.rng.pick([0, 1, 24]), null);
    }),
  transform: (s) =>
    onEndpoint(s, async ({ id }) => {
      await setTransformation(
        s.isolate.system,
        id,
        s.rng.pick([
          null,
          NEVER_FAILS,
          s.rng.pick(TYPES),
          s.rng.pick(TYPES),
          skipping(s.rng.pick(TYPES)),
          skipping(s.rng.pick(TYPES)),
        ]),
        null,
      );
      if (s.rng.chance(0.7)) await s.isolate.system.deliveries.unpark(id);
    }),
  suspend: (s) => updatePartner(s.isolate.system, s.rng.pick(s.cast.partners), { status: "suspended" }, null),
  reactivate: (s) => reactivate(s, s.rng.pick(s.cast.partners)),
  replay_ids: (s) =>
    onEndpoint(s, (row) => {
      const events = [...s.world.model.events.values()];
      const ids = events.filter(() => s.rng.chance(0.4)).slice(0, 100).map(({ id }) => id);
      return replay(s, row, { event_ids: ids });
    }),
  replay_window: (s) =>
    onEndpoint(s, (row) => {
      const now = s.world.clock.now();
      const window = { since: now - s.rng.pick([SECOND_MS, MINUTE_MS, 2 * DAY_MS]), until: now };
      const status = s.rng.pick(["succeeded", "failed", "dead", null] as const);
      return replay(s, row, status === null ? window : { ...window, status });
    }),
  replay_now: replayAtOnce,
  recover: (s) => onEndpoint(s, (row) => recover(s, row)),
  change_recovery: (s) => onEndpoint(s, (row) => changeRecovery(s, row)),
  receiver_outage: (s) => onEndpoint(s, (row) => receiverOutage(s, row)),
  retry_now: (s) =>
    onEndpoint(s, ({ id }) => {
      s.world.model.catchUps.asked(id);
      return s.isolate.system.catchUps.retryNow(id);
    }),
  switch_catch_up: (s) =>
    onEndpoint(
      s,
      (row) => updateEndpoint(s.isolate.system, row.id, { catch_up: row.catch_up === false }, null),
    ),
  poison,
  test: (s) => onEndpoint(s, (row) => s.isolate.system.deliveries.test(row.id)),
  erase,
  delete_mailbox({ cast, rng, isolate }) {
    const owner = rng.pick(cast.owners.filter(({ kind }) => kind === "mailbox"));
    return isolate.system.owners.run(owner, deleteEvents);
  },
  mood(s) {
    if (s.cast.hosts.length > 0) s.world.net.mood(s.rng.pick(s.cast.hosts), MOODS[anyMood(s.rng)]);
  },
  kill: (s) => s.world.kill(s.isolate),
  stop: (s) => s.world.stop(s.isolate),
  freeze: (s) => s.world.freeze(s.isolate, s.rng.between(SECOND_MS, MINUTE_MS)),
  jump: (s) =>
    s.world.clock.jump(
      s.rng.pick([-2 * SECOND_MS, SECOND_MS, 5 * SECOND_MS, 2 * MINUTE_MS, 20 * MINUTE_MS, HOUR_MS, DAY_MS]),
    ),
  cron_stops(s) {
    s.world.cronStoppedUntil = s.world.clock.mono + HOUR_MS;
  },
  post,
  emit,
  long_outage: longOutage,
  failover,
  failover_mid_job: failoverMidJob,
  outage(s) {
    if (!s.world.weather.calm) s.world.weather.outageUntil = s.world.clock.mono + s.rng.between(500, 20_000);
  },
};

function anyEvents({ cast, rng }: Stage, count: number): [OwnerRef, Wanted[]] {
  const owner = rng.pick(cast.owners);
  const identity = owner.kind === "mailbox" ? owner.id as IdentityId : null;
  return [owner, Array.from({ length: count }, () => ({ type: rng.pick(TYPES), identity }))];
}

/** Events are some seconds old when the pump finds them, and succeed together. Such attempts share their rows. */
async function backlog(s: Stage): Promise<void> {
  const { world, cast, isolate } = s;
  for (const host of cast.hosts) world.net.mood(host, MOODS.healthy);
  const ownerless = { ...s, cast: { ...cast, owners: cast.owners.filter(isNobody) } };
  await world.producers.answer(world.producers.append(isolate, ...anyEvents(ownerless, 16)));
  world.clock.jump(5 * SECOND_MS);
}

/**
 * A producer with an id of its own sends until it has an answer, and once more to be sure. Other owners give
 * theirs the same ids, and such as receivers know other events by (O4).
 */
function appendTwice(s: Stage): void {
  const { world, rng } = s;
  const [owner, [event]] = anyEvents(s, 1);
  const seen = [...world.model.events.values()].filter((one) => one.owner !== owner.id);
  const wanted = seen.length > 0 && rng.chance(0.5) ? rng.pick(seen).id : `paid-${rng.int(20)}`;
  const event_id = world.producers.newIdOf(owner, wanted);
  const append = world.producers.append(s.isolate, owner, [{ ...event!, event_id }]);
  for (const ms of [rng.int(50), rng.between(100, 3_000), 20_000]) {
    world.clock.after(ms, () => {
      if (world.serving.length === 0) return;
      void world.producers.send(rng.pick(world.serving), append, [{
        ...event!,
        event_id,
        n: append.numbers[0]!,
      }]);
    });
  }
}

/** Changes an endpoint's retry settings, mostly to meet a receiver and events that make them matter. */
async function changeRetries(s: Stage, { id, url }: EndpointRow): Promise<void> {
  await updateEndpoint(s.isolate.system, id, anyRetrySettings(s.rng), null);
  if (s.rng.chance(0.3)) return;
  s.world.net.mood(
    new URL(url).hostname,
    s.rng.pick([MOODS.down, MOODS.hopeless, MOODS.sluggish, MOODS.redirecting]),
  );
  s.world.producers.append(s.isolate, ...anyEvents(s, s.rng.between(1, 4)));
}

/** A receiver fails some events, and then works again, or partly. */
function receiverOutage(s: Stage, { url }: EndpointRow): void {
  const { world, rng } = s, { hostname } = new URL(url);
  world.net.mood(hostname, MOODS.down);
  for (let i = 0; i < 3; i++) world.producers.append(s.isolate, ...anyEvents(s, rng.between(1, 4)));
  world.clock.after(rng.between(500, 15_000), () => {
    world.net.mood(hostname, rng.pick([MOODS.healthy, MOODS.healthy, MOODS.flaky, MOODS.limited]));
    if (world.serving.length > 0) world.producers.append(rng.pick(world.serving), ...anyEvents(s, 2));
  });
}

function onEndpoint(
  { world, cast, rng }: Stage,
  run: (row: EndpointRow) => Promise<unknown> | void,
): Promise<unknown> | void {
  const there = [...world.model.endpoints.values()].map(({ now }) => now).filter((row) =>
    row.deleted_at === null && row.id !== cast.probe
  );
  if (there.length > 0) return run(rng.pick(there));
}

export async function skip(
  world: World,
  { system }: Isolate,
  { endpoint, item, state }: PlaceRow & { endpoint: string },
): Promise<void> {
  world.model.order.skipped(endpoint, item.event);
  await system.deliveries.skip(
    world.model.endpoints.get(endpoint)!.now,
    (await loadEvent(system.kv, item.event))!,
  );
  world.tally.count(`skipped_${state}`);
}

function replay({ isolate, world }: Stage, row: EndpointRow, selection: ReplayRequest): Promise<unknown> {
  return isolate.system.resender.replay(row.id, selection)
    .then(({ queued }) => world.tally.count("replayed", queued));
}

async function recover(s: Stage, row: EndpointRow): Promise<void> {
  const { isolate, world, rng } = s;
  const since = rng.chance(0.3) ? world.clock.now() - rng.pick([SECOND_MS, MINUTE_MS, DAY_MS]) : null;
  const types = rng.chance(0.2) ? [rng.pick(TYPES)] : null;
  const what = loss.options.filter(() => rng.chance(0.8));
  const { count } = await isolate.system.recoveries.start(row.id, { what, types, since });
  world.tally.count("to_recover", count);
  if (rng.chance(0.3)) await changeRecovery(s, row);
}

async function changeRecovery({ isolate, rng }: Stage, { id }: EndpointRow): Promise<void> {
  const { recoveries } = isolate.system, [newest] = await recoveries.of(id);
  const change = rng.pick(["pause", "resume", "resume", "cancel"] as const);
  if (newest !== undefined) await recoveries.change(id, newest.id, change);
}

/** Replays an event to an endpoint while its first attempt may still be under way. */
async function replayAtOnce(s: Stage): Promise<void> {
  if (s.rng.chance(0.5)) { for (const host of s.cast.hosts) s.world.net.mood(host, MOODS.lagging); }
  const append = s.world.producers.append(s.isolate, ...anyEvents(s, s.rng.between(1, 3)));
  await s.world.producers.answer(append);
  s.world.clock.after(s.rng.pick([0, 5, 30, 500, 2_100, 10_000]), () => {
    const ids = append.appended.map(({ id }) => id);
    const { serving } = s.world;
    if (ids.length === 0 || serving.length === 0) return;
    const done = onEndpoint(
      s,
      (row) => replay({ ...s, isolate: s.rng.pick(serving) }, row, { event_ids: ids }),
    );
    if (done) s.world.client(done);
  });
}

/** An event's row cannot be read. That lasts until its jobs have become dead letters. */
function poison({ world, rng }: Stage): void {
  const keysOf = [...world.model.events.keys()];
  if (keysOf.length > 0) world.poison(eventKeys.event(rng.pick(keysOf) as never));
}

async function reactivate(
  { isolate }: Pick<Stage, "isolate">,
  partner: Cast["partners"][number],
): Promise<void> {
  const { reactivated } = await updatePartner(isolate.system, partner, { status: "active" }, null);
  if (reactivated) await isolate.system.deliveries.unpark(partner);
}

export async function goOn({ system }: Isolate, endpoint: EndpointRow["id"]): Promise<void> {
  await updateEndpoint(system, endpoint, { paused: false }, null);
  await system.deliveries.unpark(endpoint);
  await system.deliveries.wake(endpoint);
}

/** Erases a payload. The event's row stays. */
function erase({ world, rng, isolate }: Stage): Promise<unknown> | void {
  const events = [...world.model.events.values()].filter(({ kind }) => kind !== "platform");
  if (events.length === 0) return;
  const event = rng.pick(events);
  const owner = { kind: event.kind, tenant: event.tenant, id: event.owner } as OwnerRef;
  return isolate.system.owners.run(owner, async (tx) => {
    const key = event.key as EventKey, row = eventRowOf(key, await tx.get(eventKeys.event(key)));
    if (row === null || row.erased) return;
    for (let i = 0; i < row.chunks; i++) tx.delete(eventKeys.eventChunk(key, i));
    tx.set(eventKeys.event(key), encodeEventRow(key, { ...row, body: null }));
  });
}

/** The endpoint's secret does not open for a while, as if the master key were missing. */
function breakSecret({ world, rng }: Stage, row: EndpointRow): void {
  world.unopenable.add(row.secret_enc);
  world.clock.after(rng.between(1_000, 60_000), () => world.unopenable.delete(row.secret_enc));
}
