/**
 * Takes the place of `bench/runtimes/node_engine.ts` in a copy of releases 0.5.0 to 0.9.0. They have every role that
 * `--against` compares, but their Node engine offers only two. Its imports are resolved in that copy.
 */
import { nodeHost } from "../../runtimes/node/host.ts";
import { steady } from "../roles/latency.ts";
import { runRole } from "../roles/role.ts";
import { append, drain, fan, flood, floodSpread } from "../roles/throughput.ts";
import { useHost } from "../world.ts";

useHost(nodeHost());
await runRole({ append, flood, flood_spread: floodSpread, drain, fan, steady });
