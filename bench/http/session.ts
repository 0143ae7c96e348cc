/**
 * One real `serve` process on a new store, through the chosen HTTP phases in turn. It has its default settings, with
 * logging and fsync. Only the rate limits are lifted, and the receiver is allowed.
 */
import { mintKey } from "../../lib/api_key_text.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { makeApi } from "../../tests/e2e/process/support/api.ts";
import { stop } from "../children.ts";
import { quiet } from "../quiet.ts";
import type { Found } from "../measures.ts";
import { addOrigins } from "../receipts.ts";
import { serve } from "../serve.ts";
import type { Side } from "../sides.ts";
import { drive, LOADS } from "./loads.ts";
import { createEventType, createTenants } from "./tenants.ts";

export const STANDARD_TENANTS = 10;
const TENANTS = 1_000;
export const NO_LIMITS = {
  PM_EVENTS_PER_SECOND: "0",
  PM_EVENT_BYTES_PER_SECOND: "0",
  PM_REQUESTS_PER_MINUTE: "0",
  PM_TENANT_REQUESTS_PER_MINUTE: "0",
};

/** After fewer events, the first phase is slower than a repeat of it. */
const httpWarmUp = (n: number): number => Math.min(Math.ceil(1.25 * n), 12_500);

export interface HttpSizes {
  /** Events of a phase that sends as fast as it can. */
  n: number;
  /** Length of a phase at a fixed rate. */
  seconds: number;
  quietMs: number;
  /** A phase's events are sent and measured in so many equal parts. */
  bursts: number;
}

/** The receiving side of a run. */
export interface Receivers {
  origin: string;
  /** The endpoints' URLs, by a load's `receivers`. */
  urls: Record<"standard" | "tenants", string[]>;
}

export async function openReceivers(origin: string, phases: readonly string[]): Promise<Receivers> {
  const standard = Array.from({ length: STANDARD_TENANTS }, (_, i) => `${origin}/hook/${i}`);
  const hasTenants = phases.some((phase) => LOADS[phase]!.receivers === "tenants");
  const tenants = hasTenants ? (await addOrigins(origin, TENANTS)).map((at) => `${at}/hook/0`) : [];
  return { origin, urls: { standard, tenants } };
}

/** The phases in groups that can share a process and a store. */
export const sessionsOf = (
  phases: readonly string[],
): string[][] => [...Map.groupBy(phases, (phase) => LOADS[phase]!.measures && phase).values()];

/** @param store as `PM_STORE` names it. @returns what each phase found, as it ends */
export async function* measureService(
  side: Side,
  store: string,
  { origin, urls }: Receivers,
  phases: readonly string[],
  { n, seconds, quietMs, bursts }: HttpSizes,
): AsyncGenerator<[phase: string, found: Found]> {
  const platformKey = mintKey("test", realRandom).text;
  const PM_ALLOWED_TARGETS = Object.values(urls).flat().map((url) => new URL(url).host).join(",");
  const settings = { ...NO_LIMITS, PM_FIRST_KEY: platformKey, PM_ALLOWED_TARGETS };
  const { child, port } = await serve(side, { file: store, origin }, settings);
  try {
    const call = makeApi(port, platformKey);
    await createEventType(call);
    if (phases.some((phase) => LOADS[phase]!.measures !== "bytes")) {
      const keys = await createTenants(call, "warm", urls.standard);
      await drive({ child, port, keys }, origin, LOADS.http_key!, httpWarmUp(n));
    }
    for (const phase of phases) {
      const load = LOADS[phase]!;
      const events = load.perSecond === undefined
        ? Math.ceil(n * (load.share ?? 1))
        : load.perSecond * seconds;
      const keys = await createTenants(call, phase, urls[load.receivers ?? "standard"]);
      const subject = { child, port, keys, store };
      await quiet(quietMs);
      // Compiles what only this phase runs, opens its connections, and lets the endpoints' concurrency rise.
      await drive(subject, origin, load, Math.ceil(events / 4));
      for (let i = 0; i < bursts; i++) {
        yield [phase, await drive(subject, origin, load, Math.ceil(events / bursts))];
      }
    }
  } finally {
    await stop(child);
  }
}
