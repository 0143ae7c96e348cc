/** Times as responses show them. */
import * as z from "zod";

/** Unix ms → `2026-10-09T12:00:00.000Z` */
export const iso = (ms: number): string => new Date(ms).toISOString();
export const isoOrNull = (ms: number | null): string | null => ms === null ? null : iso(ms);

export const instantShown = z.string().meta({ format: "date-time" });
