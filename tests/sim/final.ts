/** What must hold at the end of a run: nothing that was accepted is lost. */
import type { EndpointId, EventKey } from "../../lib/ids.ts";
import { attemptKeys, type DeliveryState } from "../../lib/store/rows/attempts.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { isNobody, ownerKeys } from "../../lib/store/rows/owners.ts";
import { recoveryKeys, type RecoveryRow } from "../../lib/store/rows/recoveries.ts";
import { type SchemaRow, storeKeys } from "../../lib/store/rows/store.ts";
import { tenantKeys, type TenantRow } from "../../lib/store/rows/tenants.ts";
import { FAMILY } from "./facts.ts";
import { checkIndex } from "./index_rules.ts";
import { checkReleased } from "./liveness.ts";
import { isTerminal, type Model } from "./model.ts";
import type { World } from "./world.ts";

/** How the deliveries of a run ended. Their sum is what was accepted. */
export interface Account {
  delivered: number;
  dead: number;
  cancelled: number;
  /** By its endpoint's code. */
  skipped: number;
  /** Its endpoint was disabled. */
  missed: number;
  parked: number;
  /** Its endpoint was deleted. */
  dropped: number;
}

export function checkEnd(world: World): Account {
  const { model } = world;
  for (const name of model.jobs.due.keys()) model.violated("J1", `${name} never came to an end`);
  for (const id of model.jobs.dead.keys()) model.violated("J1", `${id} is still a dead letter`);
  for (const { endpoint, item } of standing(world)) {
    model.violated("J1", `${endpoint} ${item.event} never left its line`);
  }
  checkReleased(world);
  world.outbox.checkOrder();
  world.outbox.checkIds();
  checkAppends(world);
  checkOwners(world);
  checkIds(world);
  checkRecoveries(world);
  const { store } = world;
  checkIndex(model, [...store.list([FAMILY.tenantIndex!]), ...store.list([FAMILY.partnerIndex!])]);
  const account: Account = {
    delivered: 0,
    dead: 0,
    cancelled: 0,
    skipped: 0,
    missed: 0,
    parked: 0,
    dropped: 0,
  };
  for (const delivery of model.deliveries.owed) {
    const [endpoint] = delivery.split(" ") as [string, string];
    const row = model.states.get(delivery);
    if (model.missed.has(delivery)) {
      if (row?.succeeded) model.violated("T1", `${delivery} was delivered and is called missed`);
      account.missed++;
    } else if (row !== undefined && isTerminal(row)) account[ended(model, delivery, row)]++;
    else if (model.deleted(endpoint)) account.dropped++;
    else if (isParked(world, delivery)) account.parked++;
    else if (model.deliveries.settled(delivery)) account.dead++; // a test delivery that failed
    else model.violated("J1", `${delivery} has no end`);
  }
  for (const [how, count] of Object.entries(account)) world.tally.count(`ended_${how}`, count);
  return account;
}

/** Recoveries that still have something to do. While its endpoint is held, one waits. */
export function unfinished(world: World): RecoveryRow[] {
  const rows = Array.from(world.store.list<RecoveryRow>(recoveryKeys.recoveries()), ({ value }) => value);
  return rows.filter(({ state, endpoint }) => state === "running" && !waits(world, endpoint));
}

/** Places in lines that could go on. */
export const standing = (world: World) =>
  [...world.model.jobs.places.values()].filter(({ endpoint }) => !waits(world, endpoint));

/** Whether the endpoint is paused, or its partner suspended. */
function waits({ model, store }: World, endpoint: string): boolean {
  const { now } = model.endpoints.get(endpoint)!;
  const tenant = now.tenant_id === null ? null : store.value<TenantRow>(tenantKeys.tenant(now.tenant_id));
  const partner = now.partner_id ?? tenant?.partner_id;
  return Boolean(now.paused_at) || model.partners.get(partner!)?.now.status === "suspended";
}

/** Each recovery has come to an end. No mark of a dropped retry is left. */
function checkRecoveries(world: World): void {
  const { model, store, tally } = world;
  for (const { id } of unfinished(world)) model.violated("recovery", `${id} never came to an end`);
  for (const { value: { state, delivered } } of store.list<RecoveryRow>(recoveryKeys.recoveries())) {
    tally.count(`recovery_${state}`);
    tally.count("recovered_by_one", delivered);
  }
  for (const { key } of store.list(recoveryKeys.allSuperseded())) {
    const [, endpoint, event, first] = key, delivery = `${endpoint as string} ${event as string}`;
    // The newer run may have ended, by a skip, while the dropped retry is still parked.
    const waits = [...model.jobs.items.get(delivery)?.values() ?? []].some(({ item }) =>
      item.first === first
    );
    const state = store.value<DeliveryState>(
      attemptKeys.deliveryState(endpoint as EndpointId, event as EventKey),
    );
    const hasNewerRun = (state?.first ?? 0) > (first as number);
    if (!(waits && hasNewerRun) && !model.deleted(endpoint as string)) {
      model.violated("T1", `${delivery} is called superseded`);
    }
  }
}

function ended(
  { attempts }: Model,
  delivery: string,
  row: DeliveryState,
): "delivered" | "dead" | "cancelled" | "skipped" {
  if (row.status === "succeeded") return "delivered";
  if (row.status === "skipped") return "skipped";
  return attempts.get(`${delivery} ${row.attempt}`)?.error === "cancelled" ? "cancelled" : "dead";
}

/** A delivery may stay parked only while its partner is suspended or its endpoint paused. */
function isParked(world: World, delivery: string): boolean {
  const { model } = world;
  const rows = [...model.jobs.items.get(delivery)?.values() ?? []].map(({ row }) => row);
  // It may lie under its partner and wait for its endpoint, or the other way round.
  const held = waits(world, delivery.split(" ")[0]!);
  if (held && rows.some((row) => model.jobs.places.has(row))) return true;
  return rows.some((row) => model.jobs.parked.has(row) && (held || isHeld(world, row)));
}

/** Whether whoever a parked row belongs to still waits. */
export function isHeld(world: World, row: string): boolean {
  const whose = row.split(" ")[1]!;
  const partner = world.model.partners.get(whose);
  return partner === undefined ? waits(world, whose) : partner.now.status === "suspended";
}

/** O1: what each append left in the store is what its producer was told, once. No event came from nowhere. */
function checkAppends({ model, producers, store }: World): void {
  const events = [...model.events.values()].filter(({ kind }) => kind !== "platform");
  for (const { id, key, tenant } of events) {
    if (store.value(eventKeys.event(key as never)) === null) {
      model.violated("O1", `${id} was committed and is gone`);
    }
    if (store.value(tenantKeys.tenant(tenant as never)) === null) model.violated("O1", `${id} has no tenant`);
  }
  const landed = Map.groupBy(events, ({ n }) => n);
  for (const { numbers, state, appended, repeatsAfterMs = Infinity } of producers.appends) {
    if (new Set(numbers.map((n) => landed.has(n))).size > 1) {
      model.violated("O1", `half of append ${numbers[0]} landed`);
    }
    const isInLostTail = appended.some(({ lostAt }) => lostAt !== undefined);
    for (const n of numbers) {
      const copies = landed.get(n) ?? [];
      landed.delete(n);
      if (copies.some(({ at }, i) => i > 0 && at - copies[i - 1]!.at < repeatsAfterMs)) {
        model.violated("O1", `append ${n} landed ${copies.length} times`);
      }
      if (state === "acknowledged" && copies.length === 0 && !isInLostTail) {
        model.violated("O1", `append ${n} was acknowledged and lost`);
      }
      if (state === "refused" && copies.length > 0) {
        model.violated("O1", `append ${n} was refused and landed`);
      }
    }
  }
  for (const n of landed.keys()) model.violated("O1", `event ${n} came from nowhere`);
}

/** O1: an owner's own count is the number of its events. O2: its counter is the last sequence. */
function checkOwners({ model, producers, store }: World): void {
  const owners = new Map(
    producers.appends.flatMap(({ owner }) => owner ?? []).map((
      owner,
    ) => [`${owner.kind} ${owner.tenant} ${owner.id}`, owner]),
  );
  for (const [name, owner] of owners) {
    const events = [...model.events.values()].filter((event) =>
      event.kind === owner.kind && event.tenant === owner.tenant && event.owner === owner.id
    );
    if (isNobody(owner)) {
      if (store.value(ownerKeys.ownerMeta(owner)) !== null) model.violated("O2", `${name} has a counter`);
      continue;
    }
    const count = store.value<number>(ownerKeys.ownerState(owner, "count")) ?? 0;
    if (count !== events.length) model.violated("O1", `${name} counts ${count} events of ${events.length}`);
    const meta = store.value<number>(ownerKeys.ownerMeta(owner)) ?? 0;
    // An owner that begins after a failover stands at the floor until its first event.
    const isAtFloor = events.length === 0 &&
      meta <= (store.value<SchemaRow>(storeKeys.schema())?.sequence_floor ?? 0);
    if (!isAtFloor && meta !== (model.sequences.get(name) ?? 0)) {
      model.violated("O2", `the counter of ${name} is ${meta}`);
    }
    if (new Set(events.map(({ seq }) => seq)).size !== events.length) {
      model.violated("O2", `${name} gave out a sequence twice`);
    }
  }
}

/** O4: no two events have one id on the wire, though owners give theirs the same ones. */
function checkIds({ model }: World): void {
  const seen = new Set<string>();
  for (const { id } of model.events.values()) {
    if (seen.has(id)) model.violated("O4", `${id} is two events`);
    seen.add(id);
  }
}
