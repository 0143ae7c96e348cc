/**
 * Requests: erasures and exports. They take long, so they are worked off in steps.
 * Each is an owner of the stored kind `job`.
 * In: a request from a route, or the deletion of an identity (`requests.ts`).
 * Out: rows and payloads are erased, or an export can be read. An event says so, or that an erasure failed.
 */
import type { OwnerKindParts } from "../../outbox/owner_kind.ts";
import { runDueRequests } from "./requests.ts";
import { requestTypes } from "./types.ts";

export const requestKind: OwnerKindParts = {
  types: requestTypes,
  chores: { jobs: runDueRequests },
};
