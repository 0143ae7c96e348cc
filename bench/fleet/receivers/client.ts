/** Builds and starts the receivers' process (`server.ts`), and asks it what it has seen. */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { expecting, makeApi } from "../../../tests/e2e/process/support/api.ts";
import { bundle } from "../../../tools/build/bundle.ts";
import { lineOf, spawn, stop } from "../../children.ts";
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
  await createCertificates(dir);
}

/** Writes `ca.pem`, and the hosts' `cert.pem` with its `key.pem`. */
async function createCertificates(dir: string): Promise<void> {
  const create = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2";
  const commands = [
    `${create} -subj /CN=bench -keyout ca_key.pem -out ca.pem`,
    `${create} -subj /CN=receiver -keyout key.pem -out cert.pem -CA ca.pem -CAkey ca_key.pem ` +
    `-addext subjectAltName=DNS:*.${DOMAIN} -addext basicConstraints=CA:FALSE`,
  ];
  try {
    for (const command of commands) await promisify(execFile)("openssl", command.split(" "), { cwd: dir });
  } catch (cause) {
    throw new Error(`Cannot measure over TLS: it needs OpenSSL 3. ${(cause as Error).message}`, { cause });
  }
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
