/**
 * Commands on domains, and the sweep that lets time act on them.
 * Each commits its change and its event together (O1).
 * A domain that needs attention has one row under its due time, so the sweep reads only what is due:
 *
 *     ["domain_due", 1790812800000, "dom_…"] → { kind: "domain", tenant: "ten_…", id: "dom_…" }
 */
import { ApiError, invalidRequest, invalidState, notFound } from "../../../lib/errors.ts";
import { type Listing, listRows, resolved } from "../../../lib/store/listing.ts";
import { emit, typeNamed } from "../../outbox/built_in_event.ts";
import {
  checked,
  type DomainCheck,
  domainName,
  type DomainRow,
  elapsed,
  newDomain,
  removed,
  type Step,
} from "./states.ts";
import type { Key, KvKey } from "../../../lib/store/key.ts";
import { getValues, type Kv } from "../../../lib/store/kv.ts";
import { mailKeys } from "../../../lib/store/rows/mail.ts";
import { ownerKeys, type OwnerRef } from "../../../lib/store/rows/owners.ts";
import type { Ids, TenantId } from "../../../lib/ids.ts";
import { domainTypes, type RemoveReason } from "./types.ts";
import type { Appended, Owners, Tx } from "../../outbox/owner.ts";
import { skipDamaged } from "../../../lib/store/damage/damaged_row.ts";

export interface DomainDeps {
  kv: Kv;
  owners: Owners;
  now(): number;
  /** The time by which a domain is suspended or removed (K1). Absent: the clock is never wrong. */
  horizon?(): number;
  ids: Ids;
}

/** A domain after a command, with the event the command caused. */
export interface DomainChange {
  row: DomainRow;
  event: Appended | null;
}

const MAX_DUE_PER_SWEEP = 500;

/** Adds a domain. @throws ApiError 400 at `name`; 409 `already_exists` when the tenant has it already. */
export async function addDomain(d: DomainDeps, tenant: TenantId, name: string): Promise<DomainChange> {
  const ascii = domainName(name);
  if (ascii === null) {
    throw invalidRequest([{ path: "name", message: "must be a domain name of two labels or more" }]);
  }
  const owner: OwnerRef = { kind: "domain", tenant, id: d.ids.next("domain") };
  return await d.owners.run(owner, async (tx) => {
    const nameKey = mailKeys.domainName(tenant, ascii);
    if (await tx.get(nameKey) !== null) {
      throw new ApiError(
        "already_exists",
        `Cannot add ${ascii}: this tenant has it already.`,
        "Use the domain it has.",
      );
    }
    tx.set(nameKey, owner.id);
    tx.set(ownerKeys.ownerOf(owner.id), owner);
    tx.set(ownerKeys.ownerOfTenant(owner), { created_at: tx.now });
    return await save(tx, null, newDomain(owner.id, ascii, tx.now));
  });
}

/**
 * Records what a check found. @throws ApiError 409 `invalid_state` when the domain cannot go to that state.
 */
export async function recordDomainCheck(
  d: DomainDeps,
  owner: OwnerRef,
  check: DomainCheck,
): Promise<DomainChange> {
  return await d.owners.run(owner, async (tx) => {
    const row = await load(tx);
    // If the time for suspension or removal has come, that happens first. A due reminder waits for the sweep.
    const late = elapsed(row, d.horizon?.() ?? tx.now);
    const step = checked(late === null || late.event?.type === "reminder" ? row : late.row, check, tx.now);
    if ("refused" in step) {
      throw invalidState(
        `Cannot accept this check of the domain: ${step.refused}.`,
        "Look at the domain's state.",
      );
    }
    if (late === null || late.event?.type === "reminder") return await save(tx, row, step);
    const first = await save(tx, row, late);
    return step.event === null ? first : await save(tx, late.row, step);
  });
}

/** Removes a domain and frees its name. @throws ApiError 409 when it is removed already. */
export async function removeDomain(
  d: DomainDeps,
  owner: OwnerRef,
  reason: RemoveReason,
): Promise<DomainChange> {
  return await d.owners.run(owner, async (tx) => {
    const row = await load(tx);
    if (row.state === "removed") {
      throw invalidState("Cannot remove this domain: it was removed already.", "Nothing is left to do.");
    }
    return await save(tx, row, removed(row, reason, tx.now));
  });
}

/** The domain as it is stored. @throws ApiError 404. */
export async function readDomain(kv: Kv, owner: OwnerRef): Promise<DomainRow> {
  const { value } = await kv.get(domainKey(owner));
  if (value === null) throw notFound("domain");
  return value;
}

/**
 * Lets time act on the domains that are due: it sends reminders, suspends after 14 days of failing, and
 * removes what was never verified.
 * The sweep calls it every minute.
 * @returns how many were due; a full 500 means there may be more.
 */
export async function advanceDueDomains(d: Omit<DomainDeps, "ids">): Promise<number> {
  const due: { key: KvKey; owner: OwnerRef }[] = [];
  const until = ownerKeys.ownerDue("domain", d.now() + 1, "");
  const rows = d.kv.list(
    { prefix: ownerKeys.ownersDue("domain"), end: until },
    { limit: MAX_DUE_PER_SWEEP, batchSize: MAX_DUE_PER_SWEEP },
  );
  for await (const entry of rows) due.push({ key: entry.key, owner: entry.value });
  const settled = await Promise.allSettled(due.map(({ key, owner }) =>
    d.owners.run(owner, async (tx) => {
      const row = await tx.get(domainKey(owner));
      const step = row === null ? null : elapsed(row, d.now());
      if (step !== null) await save(tx, row, step);
      // Another isolate was faster, and this due row is left over.
      else if (row?.due !== key[1]) tx.delete(key);
    }).catch(skipDamaged)
  ));
  // A domain that fails does not stop the others. The next sweep takes it again.
  const failed = settled.find((result) => result.status === "rejected");
  if (failed !== undefined) throw failed.reason;
  return due.length;
}

/** A tenant's domains, removed ones included. */
export const listDomains = ({ kv }: DomainDeps, tenant: TenantId): Listing<DomainRow | null> =>
  resolved(
    listRows(kv, ownerKeys.ownersOfTenant(tenant, "domain")),
    (entries) => getValues(kv, entries.map(({ id }) => domainKey({ kind: "domain", tenant, id }))),
  );

export const domainKey = (owner: OwnerRef): Key<DomainRow> => ownerKeys.ownerState(owner, "domain");

async function load(tx: Tx): Promise<DomainRow> {
  const row = await tx.get(domainKey(tx.owner));
  if (row === null) throw notFound("domain");
  return row;
}

async function save(tx: Tx, before: DomainRow | null, { row, event }: Step): Promise<DomainChange> {
  if (row === before) return { row, event: null };
  tx.set(domainKey(tx.owner), row);
  if (before !== null && before.due !== null && before.due !== row.due) {
    tx.delete(ownerKeys.ownerDue("domain", before.due, row.id));
  }
  if (row.due !== null && row.due !== before?.due) {
    tx.set(ownerKeys.ownerDue("domain", row.due, row.id), tx.owner);
  }
  if (row.state === "removed") tx.delete(mailKeys.domainName(tx.owner.tenant, row.name));
  if (event === null) return { row, event: null };
  const type = typeNamed(domainTypes, `domain.${event.type}`);
  return { row, event: await emit(tx, type, event.data, before === null ? {} : { always: true }) };
}
