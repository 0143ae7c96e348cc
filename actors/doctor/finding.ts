/** The result of one check of `pmail doctor`. It holds ids, host names and counts, never content or secrets. */

/** `failed`: deliveries suffer now, and the exit code is 1. `warning`: somebody should look at it. */
export interface Finding {
  check: string;
  status: "ok" | "warning" | "failed";
  /** What was found. */
  found: string;
  /** What to do about it. Null: nothing. */
  mend: string | null;
}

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
