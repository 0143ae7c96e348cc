/** Share keys: the tenant, partner or platform whose fair share (F1) a piece of work counts against. */
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { type EndpointRow, scopeOfEndpoint } from "../../../lib/store/rows/endpoints.ts";
import { scopeName } from "../../../lib/store/rows/tenants.ts";

/** The key of a job that holds the work of several tenants, or of an unknown one. */
export const MIXED_SHARE = "";

/** An event counts against this key until it is fanned out. Its deliveries then count against their endpoints' keys. */
export const shareKeyOfEvent = ({ tenant, partner }: StoredEvent): string => tenant ?? partner ?? "platform";

export const shareKeyOfEndpoint = (row: EndpointRow): string => scopeName(scopeOfEndpoint(row));
