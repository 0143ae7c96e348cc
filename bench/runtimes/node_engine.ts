/** `bench/engine.ts` for Node, which runs it as a bundle: the same roles on Node's host and store. */
import { nodeHost } from "../../runtimes/node/host.ts";
import { steady } from "../roles/latency.ts";
import { runRole } from "../roles/role.ts";
import { backlog, drainShare, floodShare } from "../roles/shared.ts";
import { append, drain, fan, flood, floodSpread } from "../roles/throughput.ts";
import { useHost } from "../world.ts";

useHost(nodeHost());
await runRole({
  append,
  flood,
  flood_spread: floodSpread,
  drain,
  fan,
  steady,
  flood_share: floodShare,
  backlog,
  drain_share: drainShare,
});
