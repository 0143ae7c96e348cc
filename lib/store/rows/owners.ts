/** Owners: who an event belongs to, each owner's sequence counter and state, and the indexes that find owners. */
import * as z from "zod";
import type { EventSource, OwnerKind, TenantId } from "../../ids.ts";
import type { Key, KvKey, Prefix } from "../key.ts";
import { ms } from "./columns.ts";

/** Who an event belongs to. `id`: of an identity, a domain or a request, or a custom owner's own key. */
export interface OwnerRef {
  kind: OwnerKind;
  tenant: TenantId;
  id: string;
}

/**
 * Whose events without an owner are. It has no state and no counter, so they have no order. No application can
 * use its key.
 */
export const nobody = (tenant: TenantId): OwnerRef => ({ kind: "custom", tenant, id: "" });
export const isNobody = ({ kind, id }: OwnerRef): boolean => kind === "custom" && id === "";
/** Whether the owner has a counter. Providers promise no order, so a source has none for instances to contend for. */
export const isNumbered = (owner: OwnerRef): boolean => owner.kind !== "source" && !isNobody(owner);

/** An owner, or the platform as what sends a tenant its events. */
export interface Producer extends Omit<OwnerRef, "kind"> {
  kind: EventSource;
}

/** The last sequence an owner gave out (O2). Every commit of the owner writes it and checks it. */
export const ownerMeta = z.int().nonnegative();

/** An owner in its tenant's list. */
export const listedOwner = z.object({ created_at: ms });
export type ListedOwner = z.infer<typeof listedOwner>;

export const ownerKeys = {
  ownerMeta: (o: OwnerRef): Key<number> => ["seq", o.kind, o.tenant, o.id],
  ownerMetas: (kind: OwnerKind): Prefix<number> => ["seq", kind],
  ownerMetasOf: (kind: OwnerKind, tenant: TenantId): Prefix<number> => ["seq", kind, tenant],
  /** A row of an owner's state. `part` says which. Each kind of owner gives its parts their types. */
  ownerState: (
    o: OwnerRef,
    part: string,
    ...rest: string[]
  ): KvKey => ["own", o.kind, o.tenant, o.id, part, ...rest],
  /** All rows of an owner's state. */
  ownerStates: (o: OwnerRef): Prefix<unknown> => ["own", o.kind, o.tenant, o.id],
  /** The state of all of a tenant's owners of one kind. */
  ownerStatesOf: (kind: OwnerKind, tenant: TenantId): Prefix<unknown> => ["own", kind, tenant],
  /** The `OwnerRef` of an identity, a domain or a request. */
  ownerOf: (ownerId: string): Key<OwnerRef> => ["owner_of", ownerId],
  ownersOfTenant: (tenant: TenantId, kind: OwnerKind): Prefix<ListedOwner> => ["owners", tenant, kind],
  ownerOfTenant: (o: OwnerRef): Key<ListedOwner> => ["owners", o.tenant, o.kind, o.id],
  /** An owner that waits for a time, by when to look at it next (Unix ms). The value is its `OwnerRef`. */
  ownerDue: (kind: OwnerKind, due: number, id: string): Key<OwnerRef> => [`${kind}_due`, due, id],
  ownersDue: (kind: OwnerKind): Prefix<OwnerRef> => [`${kind}_due`],
};
