/** Names what keeps an endpoint's due deliveries from starting in this instance. The API, the console and the command show it. */
import { type Lane, type LaneDeps, learnedGapMsOf, MAX_WAIT_MS, waitingIn } from "./lane.ts";

interface Description {
  what: string;
  fix: string;
  /** Only the service's operator can fix it. */
  ours?: true;
}

const DESCRIPTIONS = {
  retry_after: {
    what: "The receiver has asked to slow down with Retry-After",
    fix: "Raise the receiver's rate limit, or set the endpoint's rate limit below it.",
  },
  max_per_second: {
    what: "The endpoint's rate limit is reached",
    fix: "Raise or remove the limit if the receiver can take more.",
  },
  receiver_rate: {
    what: "The receiver refuses requests above a certain rate",
    fix: "Raise the receiver's rate limit. The service sends at about the rate that it accepts.",
  },
  receiver_refuses: {
    what: "The receiver refuses every request",
    fix: "The pause between two requests grows until one succeeds. After a fix, send a test to end it.",
  },
  host_rate: {
    what: "The endpoint's host, which other tenants share, refuses requests above a certain rate",
    fix: "Raise the host's rate limit. Only retries wait for it.",
  },
  receiver_hangs: {
    what: "The receiver does not respond",
    fix: "It gets few requests until it responds to one.",
  },
  receiver_down: {
    what: "The receiver fails every request",
    fix: "It gets one request at a time until one succeeds.",
  },
  receiver_latency: {
    what: "The receiver slows down with more concurrent requests",
    fix: "Give it more workers, or let it respond before it does the work.",
  },
  receiver_errors: {
    what: "The receiver fails more often with more concurrent requests",
    fix: "Give it more workers, or raise its connection limit.",
  },
  probing: {
    what: "The receiver has failed or slowed down, so the service is testing how much it takes",
    fix: "The pace rises again while requests succeed.",
  },
  slow_start: {
    what: "The endpoint's concurrency is still rising",
    fix: "It rises with each response, so a quicker receiver catches up sooner.",
  },
  max_per_endpoint: {
    what: "The endpoint has the most concurrent requests that the service allows",
    fix: "Raise PM_MAX_PER_ENDPOINT.",
    ours: true,
  },
  max_in_flight: {
    what: "The tenant has the most concurrent requests that the service allows",
    fix: "Raise PM_MAX_IN_FLIGHT, or add an instance.",
    ours: true,
  },
  instance_slots: {
    what: "The tenant's share of the service's concurrent requests is in use",
    fix: "Add an instance, or set PM_MAX_IN_FLIGHT above 2048 and allow enough open files.",
    ours: true,
  },
  instance_memory: {
    what: "The tenant's share of the service's memory for deliveries is in use",
    fix: "Add an instance, or send smaller payloads.",
    ours: true,
  },
  instance_busy: {
    what: "The service is busy",
    fix: "Check the CPU of the instances and the store.",
    ours: true,
  },
} satisfies Record<string, Description>;

export type BottleneckCode = keyof typeof DESCRIPTIONS;

export interface Bottleneck extends Description {
  code: BottleneckCode;
  /** The endpoint's concurrency limit in this instance. */
  concurrency: number;
}

/** What the instance has left for the lane's tenant. */
interface Capacity {
  hasSlot: boolean;
  hasMemory: boolean;
  /** Retries wait for the rate of the lane's host. */
  isHostLimiting: boolean;
  /** Whether that rate is confirmed. */
  hasHostLimit: boolean;
}

/** An attempt without a response for this long, and for several of the usual durations, is taken to hang. */
const SILENT_MS = 5_000, SILENT_DURATIONS = 3;

/** Null: nothing waits for the lane. */
export function bottleneckOf(lane: Lane, capacity: Capacity, d: LaneDeps): Bottleneck | null {
  if (waitingIn(lane) + lane.promised === 0 && !lane.stored && !capacity.isHostLimiting) return null;
  const code = codeOf(lane, capacity, d);
  return code && { code, concurrency: lane.concurrency.limit, ...DESCRIPTIONS[code] };
}

/** The scheduler acts on a suspicion, but a cause is named only when it has been confirmed. Until then the code is `probing`. */
function codeOf(lane: Lane, capacity: Capacity, d: LaneDeps): BottleneckCode | null {
  const { hasSlot, hasMemory, isHostLimiting, hasHostLimit } = capacity, learned = lane.refusals?.rate;
  const { concurrency, responsiveness, rate, spacing } = lane,
    { inFlight, limit, max, symptom } = concurrency;
  const at = d.clock(), isAtLimit = inFlight >= limit || concurrency.waitMs(at) > 0;
  const isSilent = at - lane.heardAt > Math.max(SILENT_MS, SILENT_DURATIONS * responsiveness.durationMs);
  if (rate?.isThrottled()) return "retry_after";
  if (responsiveness.timeouts > 0 || inFlight > 0 && isSilent) return "receiver_hangs";
  if (learned?.state === "paused" || learnedGapMsOf(lane) > spacing.gapMs && inFlight < limit) {
    if (learned!.isConfirmed) return "receiver_rate";
    return learned!.isBlocked(at) ? "receiver_refuses" : "probing";
  }
  if (isHostLimiting && waitingIn(lane) === 0) return hasHostLimit ? "host_rate" : "probing";
  if (concurrency.breaker.isOpen) return isDown(lane, at) ? "receiver_down" : "probing";
  if (lane.usage!.attempts >= d.maxInFlight) return "max_in_flight";
  if (inFlight >= max) return "max_per_endpoint";
  if (!isAtLimit && !hasSlot) return "instance_slots";
  if (!isAtLimit && spacing.gapMs > 0) return "max_per_second";
  if (symptom !== null) return concurrency.isSymptomConfirmed ? `receiver_${symptom}` : "probing";
  if (isAtLimit && concurrency.canGrow) return rate?.probing ? "retry_after" : "slow_start";
  if (isAtLimit) return "instance_busy";
  // Until a job is opened, it counts with the largest payloads that it may have.
  if (!hasMemory && lane.promised === 0) return "instance_memory";
  // The lane has room. Its stored deliveries are being fetched, or are left to another instance.
  if (waitingIn(lane) === 0) return null;
  return lane.timer !== null || learnedGapMsOf(lane) > 0 ? "probing" : "instance_busy";
}

/** Whether the open breaker is current, and the receiver is not just busy: with our earlier requests, or with those of others. */
function isDown({ heardAt, succeededAt, refusals }: Lane, at: number): boolean {
  return at - heardAt <= MAX_WAIT_MS && at - succeededAt >= MAX_WAIT_MS && !refusals?.rate.refusalsInRow;
}
