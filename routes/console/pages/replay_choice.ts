/** Which events a replay takes, as the fields of its form. */
import { ApiError } from "../../../lib/errors.ts";
import { parseGivenId } from "../../../lib/ids.ts";
import { attemptStatus } from "../../../lib/store/rows/attempts.ts";
import { DAY_MS, HOUR_MS } from "../../../lib/limits.ts";
import { MAX_REPLAY_IDS, type Selection } from "../../../actors/delivery/operator/replay.ts";
import { TIME_RULE } from "../../../lib/time_input.ts";
import { inputTime, parseInputTime } from "../time/input.ts";

export const REPLAY_STATUSES = {
  "": "Any status",
  dead: "Dead, and never delivered",
  failed: "Failing now",
  succeeded: "Delivered before",
  skipped: "Skipped by the code",
};

/** What is chosen, as the fields of the form. */
export interface Choice {
  since: string;
  until: string;
  status: string;
  ids: string;
}

export const choiceOf = (fields: URLSearchParams, now: number): Choice => ({
  since: fields.get("since") ?? inputTime(now - DAY_MS),
  until: fields.get("until") ?? inputTime(now + HOUR_MS),
  status: fields.get("status") ?? "dead",
  ids: (fields.get("event_id") ?? "").trim(),
});

/** @throws ApiError 400 with the field that is wrong. */
export function selectionOf(choice: Choice): Exclude<Selection, { keys: unknown }> {
  const wrong = (path: string, message: string) =>
    new ApiError("invalid_request", "Cannot replay this.", "Choose again.", { errors: [{ path, message }] });
  if (choice.ids !== "") {
    const ids = choice.ids.split(/[\s,]+/).filter((id) => id !== "");
    if (ids.some((id) => parseGivenId(id) === null)) throw wrong("event_id", "must be event ids");
    if (ids.length > MAX_REPLAY_IDS) throw wrong("event_id", `must be at most ${MAX_REPLAY_IDS}`);
    return { event_ids: ids };
  }
  const timeOf = (path: "since" | "until"): number => {
    const time = parseInputTime(choice[path]);
    if ("ms" in time) return time.ms;
    throw wrong(path, time.problem === TIME_RULE ? "must be a time" : time.problem);
  };
  const since = timeOf("since"), until = timeOf("until");
  if (since >= until) throw wrong("until", "must be after the beginning");
  if (choice.status === "") return { since, until };
  const status = attemptStatus.safeParse(choice.status);
  if (!status.success) throw wrong("status", "must be one of the list");
  return { since, until, status: status.data };
}
