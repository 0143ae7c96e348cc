/** The target of a delivery: an endpoint, with the state of its partner. */
import type { EndpointId, PartnerId } from "../../../lib/ids.ts";
import type { Cancellations } from "./cancellations.ts";
import type { EffectiveEndpoint } from "./endpoint_policy.ts";

/** An endpoint as the pipeline sees it. */
export interface Target {
  row: EffectiveEndpoint;
  /** When its tenant had last changed, Unix ms. Absent: it has none. */
  tenantUpdatedAt?: number | undefined;
  /** The partner whose suspension stops its deliveries: its own, or its tenant's. */
  partner: PartnerId | null;
  suspended: boolean;
  /** Absent: none is stored. */
  cancellations?: Cancellations;
  /** Which state of the directory it was read from. */
  generation: number;
  /** Of two reads of an endpoint, the one with the lower number may lack a change or a throttle. */
  sequence: number;
}

/** Who keeps its deliveries parked: the endpoint while it is paused, or its suspended partner. Null: nobody. */
export const heldBy = ({ row, partner, suspended }: Target): EndpointId | PartnerId | null =>
  row.paused_at ? row.id : suspended ? partner : null;

/** The `fix` of a refusal that concerns an unverified endpoint. */
export const VERIFY_FIRST = "Verify it first: on its page, or with POST /v1/webhooks/{webhook_id}/verify.";
