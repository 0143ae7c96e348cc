/** The roles that both engines have: they take all they need of the runtime from the world's host. */
import { steady } from "./latency.ts";
import type { Roles } from "./role.ts";
import { backlog, drainShare, floodShare } from "./shared.ts";
import { append, drain, fan, flood, floodSpread } from "./throughput.ts";

export const PORTABLE_ROLES: Roles = {
  append,
  flood,
  flood_spread: floodSpread,
  drain,
  fan,
  steady,
  flood_share: floodShare,
  backlog,
  drain_share: drainShare,
};
