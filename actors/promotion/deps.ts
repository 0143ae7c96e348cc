import type { EndpointDeps } from "../accounts/endpoints/endpoints.ts";
import type { KeyDeps } from "../accounts/keys/api_keys.ts";
import type { System } from "../system.ts";

/** A promotion changes the store through the same commands as the API does. */
export type PromotionDeps =
  & EndpointDeps
  & KeyDeps
  & Pick<
    System,
    | "background"
    | "deleteTenant"
    | "deliveries"
    | "directory"
    | "erasures"
    | "exchanges"
    | "hold"
    | "horizon"
    | "isDelivering"
    | "jobs"
    | "outboxes"
    | "owners"
    | "recoveries"
  >
  & { hashKey: Uint8Array; environment: string };
