/**
 * Deliveries that ended without an attempt, for a reason that no person chose (K2). The commit that ends them writes
 * one row. Earlier releases ignore these rows.
 *
 *   ["loss", "01K6…"]   [{ reason: "expired", count: 20, endpoint: "whk_1", tenant: "ten_1", partner: null }]
 */
import * as z from "zod";
import { LOSS_REASONS, type LossReason } from "../../failures/loss_reasons.ts";
import type { EndpointId, PartnerId, TenantId } from "../../ids.ts";
import { DAY_MS } from "../../limits.ts";
import type { Key, Prefix } from "../key.ts";
import { id } from "./columns.ts";

export const LOSSES_KEPT_MS: number = DAY_MS;

export const loss = z.object({
  reason: z.enum(Object.keys(LOSS_REASONS) as LossReason[]),
  count: z.int().positive(),
  /** Null: the events were lost before their fan-out, and each counts once. */
  endpoint: id<EndpointId>().nullable(),
  tenant: id<TenantId>().nullable(),
  partner: id<PartnerId>().nullable(),
});
export type Loss = z.infer<typeof loss>;

export const lossKeys = {
  loss: (ulid: string): Key<Loss[]> => ["loss", ulid],
  losses: (): Prefix<Loss[]> => ["loss"],
};
