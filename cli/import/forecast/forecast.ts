/** For a dry run: what will differ after the switch, judged by the recent messages and attempts in Svix. */
import { MAX_DEADLINE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { Json } from "../../api.ts";
import { Refused } from "../../command.ts";
import type { Registered } from "../../types/registry.ts";
import type { ImportContext } from "../context.ts";
import type { Subject } from "../report.ts";
import { recentAttempts, recentMessages } from "../source/samples.ts";
import { differencesOf } from "./messages.ts";

/** Svix's default, and the longest here. A Svix server may be set to wait longer. */
const TIMEOUT_SECONDS = MAX_DEADLINE_MS / SECOND_MS;
/** Of an attempt's `status`. */
const SUCCESS = 0, FAILURE = 2;
/** Fewer failures may be the retries of a single message. */
const MIN_FAILURES = 10;

export async function forecastMessages(ctx: ImportContext, app: Subject, types: Registered): Promise<void> {
  const { report } = ctx, messages = await sample(ctx, app, recentMessages(ctx.svix, app.application!));
  report.sampled.messages += messages.length;
  const found = [];
  for (const message of messages) {
    found.push(...(await differencesOf(message, types)).map((one) => ({ ...one, id: message.row.id })));
  }
  for (const [text, alike] of Map.groupBy(found, ({ text }) => text)) {
    const { id, fix } = alike[0]!;
    const reason = `${alike.length} of its last ${messages.length} messages, such as ${id}, ${text}.`;
    if (fix === undefined) report.note(app, reason);
    else report.problem(app, { reason, fix });
  }
}

export async function forecastAttempts(ctx: ImportContext, endpoint: Subject): Promise<void> {
  const { report, svix } = ctx;
  const attempts = await sample(
    ctx,
    endpoint,
    recentAttempts(svix, endpoint.application!, endpoint.endpoint!),
  );
  report.sampled.attempts += attempts.length;
  const share = (some: Json[]): string => `${some.length} of its last ${attempts.length} attempts`;
  const slow = attempts.filter((one) =>
    one.status === SUCCESS && one.responseDurationMs > TIMEOUT_SECONDS * SECOND_MS
  );
  if (slow.length > 0) {
    report.problem(endpoint, {
      reason: `${share(slow)} succeeded after more than ${TIMEOUT_SECONDS} s, and would time out here.`,
      fix: "Have the receiver respond before it does its work.",
    });
  }
  const busy = attempts.filter(({ responseStatusCode }) => [429, 503].includes(responseStatusCode));
  if (busy.length > 0) {
    report.note(
      endpoint,
      `${
        share(busy)
      } got 429 or 503. A Retry-After header can delay that message's retry for longer here than in Svix.`,
    );
  }
  if (attempts.length >= MIN_FAILURES && attempts.every(({ status }) => status === FAILURE)) {
    report.note(
      endpoint,
      `Its last ${attempts.length} attempts failed. Here it can be disabled after a day of failures, and in Svix after five.`,
    );
  }
}

/** The import itself needs no sample, so a failure is a note. @throws Refused when Svix is down */
async function sample<T>({ report }: ImportContext, subject: Subject, reading: Promise<T[]>): Promise<T[]> {
  try {
    return await reading;
  } catch (error) {
    if (!(error instanceof Refused) || error.code === "svix_down") throw error;
    const note = `Recent traffic was not checked. ${error.message}`;
    if (error.code === "svix_permission") report.noteOnce(note);
    else report.note(subject, note);
    return [];
  }
}
