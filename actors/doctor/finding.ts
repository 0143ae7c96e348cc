/** The result of one check of `pylota-webhooks doctor`. It holds ids, host names and counts, never content or secrets. */
import * as z from "zod";

/** How many of each one run reads or reports. */
export const DOCTOR_LIMITS = {
  endpoints: 10_000,
  tenants: 1_000,
  indexRowsPerTenant: 100,
  outboxes: 50,
  findingsPerCheck: 20,
} as const;

export const findingSchema = z.object({
  check: z.string(),
  status: z.enum(["ok", "warning", "failed"]).meta({
    description: "`failed`: deliveries suffer now. `warning`: somebody should look at it.",
  }),
  found: z.string().meta({ description: "What was found." }),
  mend: z.string().nullable().meta({ description: "What to do about it. Null: nothing." }),
});
export type Finding = z.infer<typeof findingSchema>;

/** The checks that can be left out. Only the service can run the last one. */
export const SKIPPABLE = ["dns", "endpoints", "smtp", "concurrency"] as const;
export type Skippable = typeof SKIPPABLE[number];

export const ok = (check: string, found: string): Finding => ({ check, status: "ok", found, mend: null });
export const warning = (check: string, found: string, mend: string): Finding => ({
  check,
  status: "warning",
  found,
  mend,
});
export const failed = (check: string, found: string, mend: string): Finding => ({
  check,
  status: "failed",
  found,
  mend,
});

/** The report's last line: `0 failed, 1 warning, 13 passed`. */
export const summaryLine = (counts: { ok: number; warnings: number; failed: number }): string =>
  `${counts.failed} failed, ${counts.warnings} warning${
    counts.warnings === 1 ? "" : "s"
  }, ${counts.ok} passed`;
