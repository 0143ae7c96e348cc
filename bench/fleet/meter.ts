/** Measures what a part of a phase costs, from outside the service: CPU, memory, descriptors, statements, handshakes. */
import { readdir } from "node:fs/promises";
import { makeApi } from "../../tests/e2e/process/support/api.ts";
import { usageOf } from "../http/store_usage.ts";
import { cpuTimeOf, peakRssMb } from "../http/usage.ts";
import type { Found } from "../measures.ts";
import type { Receivers } from "./receivers/client.ts";
import { type Host, LONG_KEEP_ALIVE_MS } from "./receivers/hosts.ts";
import type { HostCounts } from "./receivers/receiver.ts";
import type { FleetCounts } from "./receivers/server.ts";
import type { Service } from "./service/installation.ts";
import { startProfile, summarize } from "./service/profile.ts";
import { readStatements, resetStatements, statementsTable } from "./service/statements.ts";
import type { Traffic } from "./traffic.ts";

const SAMPLE_MS = 1_000;

export interface Metered {
  service: Service;
  receivers: Receivers;
  traffic: Traffic;
  /** The path of the profile's files, without an extension. Absent: no profile is taken. */
  profile: string | undefined;
}

/**
 * Runs `work`. In its cost, CPU times, statements and DNS queries are divided by the events that it sent.
 * @param resent the events that it sent again
 */
export async function metered<T>(
  { service, receivers, traffic, profile }: Metered,
  work: () => Promise<T>,
  resent: number = 0,
): Promise<[result: T, cost: Found]> {
  const { pid, postgres, store } = service;
  const endProfile = profile === undefined ? undefined : await startProfile();
  const countsBefore = await receivers.counts(), sentBefore = traffic.events.length;
  if (postgres) await resetStatements(postgres);
  const cpuBefore = await cpuMsOf(service, receivers);

  let descriptors = 0;
  const sample = async (): Promise<void> => {
    const open = await readdir(`/proc/${pid}/fd`).catch(() => []); // `Installation` reports a service that exited.
    descriptors = Math.max(descriptors, open.length);
  };
  const sampler = setInterval(sample, SAMPLE_MS);
  const result = await work().finally(() => clearInterval(sampler));

  const cpu = await cpuMsOf(service, receivers),
    statements = postgres ? await readStatements(postgres, store) : [];
  const counts = await receivers.counts(), events = traffic.events.length - sentBefore + resent;
  await sample();
  const cost = {
    events,
    refused: traffic.events.slice(sentBefore).filter(({ refused }) => refused).length,
    ...Object.fromEntries(Object.entries(cpu).map(([name, ms]) => [name, (ms - cpuBefore[name]!) / events])),
    ...postgres && { statements: statements.reduce((sum, { calls }) => sum + calls, 0) / events },
    dnsQueries: (counts.dnsQueries - countsBefore.dnsQueries) / events,
    ...handshakesBetween(countsBefore, counts, receivers.hosts),
    descriptors,
    peakRssMb: peakRssMb(pid),
  };
  if (endProfile !== undefined) {
    const taken = await endProfile(), metrics = await makeApi(service.port, service.key)("GET", "/metrics");
    const summary = [`${events} events`, summarize(taken), ...postgres ? [statementsTable(statements)] : []];
    await Deno.writeTextFile(`${profile}.cpuprofile`, JSON.stringify(taken));
    await Deno.writeTextFile(`${profile}.txt`, summary.join("\n\n") + "\n");
    await Deno.writeTextFile(`${profile}.metrics`, metrics.text);
  }
  return [result, cost];
}

async function cpuMsOf({ pid, postgres }: Service, receivers: Receivers): Promise<Found> {
  const postgresUs = postgres ? (await usageOf(postgres)).serverCpuUs : 0, { allUs, loopUs } = cpuTimeOf(pid);
  return {
    cpuMs: (allUs + postgresUs) / 1_000,
    serviceCpuMs: allUs / 1_000,
    loopCpuMs: loopUs / 1_000,
    ...postgres && { postgresCpuMs: postgresUs / 1_000 },
    receiversCpuMs: cpuTimeOf(receivers.pid).allUs / 1_000,
    producerCpuMs: cpuTimeOf(Deno.pid).allUs / 1_000,
  };
}

/** Handshakes in 100 requests, at all hosts and at those that respond and keep connections, and the share resumed. */
export function handshakesBetween(before: FleetCounts, after: FleetCounts, hosts: readonly Host[]): Found {
  const sum = (field: keyof HostCounts, counted: (host: Host) => boolean = () => true): number =>
    hosts.reduce((n, host, i) => counted(host) ? n + after.hosts[i]![field] - before.hosts[i]![field] : n, 0);
  const keeps = (host: Host): boolean => host.state === "up" && host.keepAliveMs === LONG_KEEP_ALIVE_MS;
  return {
    requests: sum("requests"),
    handshakes: 100 * sum("handshakes") / sum("requests"),
    keptHandshakes: 100 * sum("handshakes", keeps) / sum("requests", keeps),
    resumedPercent: 100 * sum("resumed") / Math.max(1, sum("handshakes")),
  };
}
