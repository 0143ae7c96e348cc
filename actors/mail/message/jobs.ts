/** What a mail costs is decided by who wrote it. So this is work for the side thread. */
import type { SideJob } from "../../../lib/runtime/workers/side_work.ts";
import { STEPS_PER_MS } from "../../../lib/step_meter.ts";
import { cleanText } from "../../../lib/text/text.ts";
import { htmlToText } from "./html_text.ts";
import { type ParsedMessage, parseMail } from "./parse.ts";

/** The headers of a mail and its parts, under `STILL_CLOCK`. Addresses are its dearest bytes. */
const MAX_METERED_MAIL_HEADER_BYTES = 65_536;
/** What the dearest bytes cost that were found, on a machine that has little else to do. */
const BYTES_PER_MS = 10_000;
/** Half of that, for the rest that follows a mail where no clock tells what it took. */
const STEPS_PER_BYTE = STEPS_PER_MS / BYTES_PER_MS / 2;

export const readMail: SideJob<Uint8Array<ArrayBuffer>, ParsedMessage> = {
  name: "read_mail",
  run: parseMail,
  worstMs: (raw) => raw.length / BYTES_PER_MS,
  runMetered: async (raw, run) =>
    await run(raw.length / BYTES_PER_MS, (meter) => {
      meter?.count(raw.length * STEPS_PER_BYTE);
      return parseMail(raw, MAX_METERED_MAIL_HEADER_BYTES);
    }),
};

/** The text of a message that was parsed elsewhere. */
export const readText: SideJob<{ text?: string | undefined; html?: string | undefined }, string> = {
  name: "read_text",
  run: ({ text, html }) => cleanText(text ?? htmlToText(html ?? "")),
  worstMs: ({ text, html }) => (text ?? html ?? "").length / BYTES_PER_MS,
};

export const mailJobs = [readMail, readText];
