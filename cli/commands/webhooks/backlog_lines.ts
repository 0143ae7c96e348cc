/** An endpoint's backlog as the labelled lines of `pylota-webhooks endpoints show`. */
import { describeSpan } from "../../../lib/retries/schedule_text.ts";
import type { Json } from "../../api.ts";
import type { ShownLine } from "./option_group.ts";

export function backlogLines(backlog: Json | undefined): ShownLine[] {
  if (backlog === undefined) return [];
  if (backlog.counted_at === null) return [["waiting", "not counted yet"], ["missed", "not counted yet"]];
  const seconds = backlog.catch_up_seconds;
  const details: ShownLine[] = [
    ["in backoff", backlog.in_backoff],
    ["due", backlog.due],
    ["limited by", backlog.limited_by?.explanation],
    ["concurrency", backlog.limited_by?.concurrency],
    ["next attempt", backlog.next_attempt_at],
    ["catching up", backlog.catching_up ? "yes" : null],
    ["time left", seconds === null ? "unknown" : describeSpan(seconds)],
  ];
  return [
    ["waiting", backlog.waiting],
    ...backlog.waiting > 0 ? details : [],
    ["missed", backlog.missed],
    ["counted at", backlog.counted_at],
  ];
}
