/** Node's host for a command, and what starts ahead of the service. */
import type { ProcessHost } from "../../service/host.ts";
import { nodeHost } from "./host.ts";
import { prestartStore } from "./store/prestart.ts";
import { startTelemetry } from "./telemetry.ts";

export async function startHost(isService: boolean): Promise<ProcessHost> {
  if (!isService) return nodeHost(); // no telemetry: the output of a command may hold a key
  await startTelemetry();
  const host = nodeHost();
  prestartStore(host);
  return host;
}
