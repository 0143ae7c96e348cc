/** What the doctor inside the service works with. */
import { Doctor, type DoctorDeps } from "../actors/doctor/doctor.ts";
import type { System } from "../actors/system.ts";
import type { ProxyHealth } from "../lib/http/proxy/health.ts";
import { makeSealer } from "../lib/runtime/seal.ts";
import { descriptorNotes } from "../lib/settings/descriptor_budget.ts";
import { apiUrlOf } from "../lib/settings/public_url.ts";
import { VERSIONS } from "../migrations/versions.ts";
import { descriptorBudgetOf } from "./host.ts";
import type { Foundation } from "./wire_system.ts";

/** `dialer` is that of deliveries. */
export interface DoctorParts extends Pick<DoctorDeps, "dialer" | "notes"> {
  system: System;
  proxyHealth: ProxyHealth | null;
  state: Readonly<{ port: number }>;
}

export function wireDoctor({ host, config, opened, now }: Foundation, parts: DoctorParts): Doctor {
  const { timers, clock, random, resolver, mailer } = host;
  const { kv, guard, sandbox, storage, backlog } = parts.system;
  const { masterKey, masterKeyNext, hashKey } = config.secrets;
  return new Doctor({
    now,
    timers,
    clock,
    random,
    resolver,
    mailer,
    dialer: parts.dialer,
    kv,
    guard,
    sandbox,
    storage,
    backlog,
    checkRange: parts.system.checkRange,
    background: parts.system.background,
    instance: parts.system.jobs.instance,
    store: { ...opened, isFile: opened.can.file, newestVersion: VERSIONS.length },
    rules: config,
    hashKey: hashKey.bytes,
    sealer: makeSealer(masterKey.bytes, masterKeyNext?.bytes ?? null, random),
    isRotating: masterKeyNext !== null,
    quotaBytes: config.pipeline.storageQuotaBytes,
    smtp: config.smtp,
    deliveriesOff: !config.pipeline.deliveries,
    notes: [...config.warnings, ...parts.notes, ...descriptorNotes(descriptorBudgetOf(host, config))],
    proxyNotes: () => parts.proxyHealth?.notes() ?? [],
    // The console's host need not pass on other paths than the console's.
    origin: () => apiUrlOf(config, parts.state.port),
  });
}
