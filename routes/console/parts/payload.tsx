/** How pages show a payload. A source's may have megabytes, of which a page shows only the start (L1). */
import { pretty } from "../../../lib/json/json.ts";
import { MAX_ENVELOPE_BYTES } from "../../../lib/limits.ts";
import { escapeBidi } from "../format.ts";
import type { Html } from "../table.ts";

const START_CHARS = 3_000;

export const isTooLargeToShow = (text: string): boolean => text.length > MAX_ENVELOPE_BYTES;

/** The properties of a `Code` that shows a payload. The start of one gets no button to copy it. */
export function payloadCode(text: string): { text: string; json: true; wrap?: true; action?: Html } {
  if (!isTooLargeToShow(text)) return { text: escapeBidi(pretty(text)), json: true };
  return {
    text: `${escapeBidi(text.slice(0, START_CHARS).toWellFormed())} …`,
    json: true,
    wrap: true,
    action: <small>Only the start</small>,
  };
}
