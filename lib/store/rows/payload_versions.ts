/**
 * Payload versions: the installation's list, and the pins in an endpoint's row.
 *
 *   ["payload_versions"]    { versions: [{ name: "2026-04", rank: 1 }, { name: "2026-10", rank: 2 }], last_rank: 2 }
 *   ["endpoint", "whk_1"]   { payload_pins: [{ name: "2026-10", rank: 2, from: 1790000000000 }], … }
 *
 * A version keeps its rank, which pins and events store too. So no later change of the list affects which form of an
 * event an endpoint gets (O3).
 */
import * as z from "zod";
import type { Key } from "../key.ts";
import { ms } from "./columns.ts";
import { SECOND_MS } from "../../limits.ts";
import type { PayloadVersion } from "../../events/payload_versions.ts";

const payloadVersion = z.object({ name: z.string(), rank: z.number().positive() });
export type { PayloadVersion };

/** `versions` are in the order of their ranks. `last_rank` is the highest that was ever given. */
export const versionListRow = z.object({
  versions: z.array(payloadVersion),
  last_rank: z.number(),
  /** The latest versions that were removed, so that a removal can be undone. */
  removed: z.array(payloadVersion).optional(),
});
export type VersionListRow = z.infer<typeof versionListRow>;

/** The endpoint gets the events that occur at or after `from` in this version. */
export const payloadPin = payloadVersion.extend({ from: ms });
export type PayloadPin = z.infer<typeof payloadPin>;

/** A changed pin begins this far ahead, so that every instance knows it before the first event that it concerns. */
export const PIN_LEAD_MS = SECOND_MS;

export const versionKeys = { payloadVersions: (): Key<VersionListRow> => ["payload_versions"] };
