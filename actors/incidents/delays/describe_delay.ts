/** A delay in words, for the dashboard, the endpoint's page, the API and the command. Pure. */
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import type { DeliverItem } from "../../../lib/store/rows/jobs.ts";
import { rateWords } from "../../../lib/text/rate_words.ts";
import { DELAY_REASONS, type EndpointReason } from "../../delivery/endpoints/status.ts";
import { throttledUntil } from "../../delivery/endpoints/throttle.ts";
import type { Bottleneck } from "../../delivery/scheduling/bottleneck.ts";
import { MAX_HEADS } from "../../delivery/stats/backlog.ts";
import type { CurrentDelay } from "./current_delay.ts";

export interface DelayText {
  /** These two have no full stop. */
  what: string;
  why: string;
  /** What cures it, in whole sentences. */
  fix: string;
}

interface Delayed {
  row: EndpointRow;
  bottleneck: Bottleneck | null;
  blockers: readonly DeliverItem[];
}

/** Whether the delay explains the endpoint's status. Failed attempts and a running throttle have their own words. */
export const isDelayShown = (
  { row, countedAt }: { row: EndpointRow; countedAt: number },
  reason: EndpointReason,
): boolean =>
  row.delayed !== undefined && reason === DELAY_REASONS[row.delayed.cause] &&
  throttledUntil(row, countedAt) === null;

const number = (count: number): string => count.toLocaleString("en-US");

export function describeDelay(
  { cause, late }: CurrentDelay,
  { row, bottleneck, blockers }: Delayed,
): DelayText {
  if (late === null) {
    return {
      what: "Events were delayed",
      why: "No event is late now",
      fix: row.delayed?.repeated
        ? "The delay has come back before, so the incident ends after ten minutes without a late event."
        : "The incident is about to end.",
    };
  }
  if (cause === "blocked" && late.kind !== "blocked" || cause === "service" && late.cause !== "service") {
    return {
      what: "Delayed events are being sent",
      why: cause === "blocked"
        ? "They waited behind a failed event"
        : "They piled up while the service did not send",
      fix: "They need no action.",
    };
  }
  const events = number(late.events);
  switch (cause) {
    case "blocked": {
      const many = `${number(blockers.length)}${
        blockers.length === MAX_HEADS ? " or more" : ""
      } failed events block`;
      return {
        what: `${blockers.length > 1 ? many : "One event blocks"} ${events} other${
          late.events === 1 ? "" : "s"
        }`,
        why: "An owner's events are delivered in order",
        fix: "Fix the receiver and resend the failed event, or skip it so that the later events are sent.",
      };
    }
    case "throttled":
      return {
        what: "The receiver has asked to wait",
        why: "It keeps responding with Retry-After",
        fix: "Raise the receiver's rate limit.",
      };
    case "rate_limited":
      return {
        what: row.max_per_second ? `Limited to ${rateWords(row.max_per_second)}` : "Deliveries were limited",
        why: "No attempts are used up",
        fix: "Raise or remove the endpoint's rate limit if the receiver can take more.",
      };
    case "retrying":
      return {
        what: "Earlier events wait for a retry",
        why: bottleneck?.what ?? `${events} events have failed`,
        fix: "Fix the receiver, then resend the undelivered events.",
      };
    case "slow": {
      const limit = bottleneck?.ours ? null : bottleneck;
      return {
        what: "Deliveries are delayed",
        why: limit?.what ?? "Events arrive faster than they are delivered",
        fix: limit?.fix ?? "Let the receiver respond before it does the work.",
      };
    }
    case "service": {
      const limit = bottleneck?.ours ? bottleneck : null, isSetAside = late.kind === "dead_lettered";
      return {
        what: "Deliveries are delayed",
        why: isSetAside
          ? "The service could not process them"
          : limit?.what ?? "The service does not send them in time",
        fix: isSetAside
          ? "Redrive the dead letters."
          : limit?.fix ?? "Check the instances and the store with the doctor.",
      };
    }
  }
}
