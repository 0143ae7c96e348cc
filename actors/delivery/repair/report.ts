/** What a check for dropped deliveries has found. It holds ids and counts, never content (P1). */
import * as z from "zod";

/** Why the store cannot tell whether a delivery without a result and without a job should be sent. */
export const DOUBTS = {
  // An edit whose audit row does not say what it changed counts as such a change.
  rules_changed: "the rules that choose the endpoint's events may have changed since the event",
  disabled: "the endpoint may have been disabled when the event occurred",
  cancelled: "deliveries to the endpoint were cancelled or skipped since, perhaps including this one",
  retention: "retention may have removed the delivery's result",
} as const;
export type Doubt = keyof typeof DOUBTS;

/** How many uncertain deliveries a report names. */
export const MAX_EXAMPLES = 100;

export const repairReport = z.object({
  events: z.int().meta({ description: "Events that were checked." }),
  dropped: z.int().meta({ description: "Deliveries that had neither a final result nor a job." }),
  repaired: z.int().meta({ description: "How many of the dropped deliveries this check repaired." }),
  uncertain: z.int().meta({ description: "Deliveries that may have been dropped. They are not sent." }),
  uncertain_examples: z.array(z.object({
    webhook_id: z.string(),
    event_id: z.string(),
    reason: z.enum(Object.keys(DOUBTS) as Doubt[]),
  })).meta({ description: `The first ${MAX_EXAMPLES} uncertain deliveries.` }),
});
export type RepairReport = z.infer<typeof repairReport>;

export const emptyReport = (): RepairReport => ({
  events: 0,
  dropped: 0,
  repaired: 0,
  uncertain: 0,
  uncertain_examples: [],
});

export const sumOfReports = (a: RepairReport, b: RepairReport): RepairReport => ({
  events: a.events + b.events,
  dropped: a.dropped + b.dropped,
  repaired: a.repaired + b.repaired,
  uncertain: a.uncertain + b.uncertain,
  uncertain_examples: [...a.uncertain_examples, ...b.uncertain_examples].slice(0, MAX_EXAMPLES),
});
