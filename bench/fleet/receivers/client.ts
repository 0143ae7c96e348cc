/** Builds and starts the receivers' process (`server.ts`), and asks it what it has seen. */
import { expecting, makeApi } from "../../../tests/e2e/process/support/api.ts";
import { bundle } from "../../../tools/build/bundle.ts";
import { lineOf, spawn, stop } from "../../children.ts";
import { createCertificates } from "../../http/receivers.ts";
import { DOMAIN, type Host } from "./hosts.ts";
import type { Arrival, FleetCounts } from "./server.ts";

export interface Receivers extends AsyncDisposable {
  pid: number;
  hosts: readonly Host[];
  /** The requests that arrived since the last call. */
  takeArrivals(): Promise<Arrival[]>;
  counts(): Promise<FleetCounts>;
}

/** Writes the program and its certificates into the run's folder. */
export async function buildReceivers(dir: string): Promise<void> {
  await bundle("bench/fleet/receivers/server.ts", `${dir}/receivers`);
  await createCertificates(dir, `DNS:*.${DOMAIN}`);
}

/** @param node the path of Node's binary */
export async function startReceivers(
  node: string,
  dir: string,
  hosts: readonly Host[],
  seed: number,
): Promise<Receivers> {
  await Deno.writeTextFile(`${dir}/hosts.json`, JSON.stringify({ hosts, seed }));
  const child = spawn({ command: node, args: ["receivers/server.js"], cwd: dir });
  const [, port] = await lineOf(child, /READY (\d+)/), call = makeApi(port!, null);
  return {
    pid: child.pid,
    hosts,
    takeArrivals: () => expecting(200, call("GET", "/arrivals")),
    counts: () => expecting(200, call("GET", "/counts")),
    [Symbol.asyncDispose]: () => stop(child, "SIGKILL"),
  };
}
