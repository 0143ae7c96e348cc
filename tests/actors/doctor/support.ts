/** The doctor over a test's system. */
import { Doctor } from "../../../actors/doctor/doctor.ts";
import type { Finding } from "../../../actors/doctor/finding.ts";
import type { System } from "../../../actors/system.ts";
import { realClock, realTimers } from "../../../lib/runtime/ports.ts";
import type { Sealer } from "../../../lib/runtime/seal.ts";
import { VERSIONS } from "../../../migrations/versions.ts";

const absent = (): Promise<never> => Promise.reject(new Error("without an origin nothing is sent"));

/** It knows no URL of its own, so it runs no probe. */
export const doctorOf = (system: System, hashKey: Uint8Array): Doctor =>
  new Doctor({
    ...system,
    hashKey,
    instance: system.jobs.instance,
    sealer: system.sealer as Sealer,
    clock: realClock,
    timers: realTimers,
    resolver: { resolve: absent },
    dialer: { dial: absent, close: absent },
    rules: { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set() },
    store: { name: "memory", isFile: false, newestVersion: VERSIONS.length },
    isRotating: false,
    quotaBytes: null,
    smtp: null,
    notes: [],
    proxyNotes: () => [],
    origin: () => null,
  });

/** `failed network: what was found | what to do`, one line each. */
export const linesOf = (findings: readonly Finding[]): string =>
  findings.map(({ status, check, found, mend }) => `${status} ${check}: ${found} | ${mend}`).join("\n");
