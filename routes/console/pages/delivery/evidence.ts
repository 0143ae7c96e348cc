/**
 * The history around a failed attempt, in one sentence beside its diagnosis. Pure. It says nothing of what works: a response
 * may come from a proxy, and does not show that the application was reached or that it verified the signature.
 */
import { count, moment } from "../../format.ts";

export interface Known {
  /** Of the response. Null: there was none. */
  http_status: number | null;
  /** When the attempt began, Unix ms. */
  at: number;
  /** How many attempts had the same result, and since when. Later attempts are not in it. */
  same: { count: number; since: number } | null;
  /** The endpoint's last successful attempt. Null: there was none. */
  lastGood: number | null;
}

/** `566 attempts since 23:47, up to this one, got the same response; the last success was at 23:43.` */
export function evidenceOf({ http_status, at, same, lastGood }: Known, now: number): string {
  if (lastGood !== null && lastGood > at) {
    return `Other attempts have succeeded since, most recently at ${moment(lastGood, now)}.`;
  }
  const how = http_status === null ? "failed the same way" : "got the same response";
  const good = lastGood === null
    ? "no attempt has succeeded yet, not counting tests"
    : `the last success was at ${moment(lastGood, now)}`;
  return same === null || same.count < 2
    ? `${good[0]!.toUpperCase()}${good.slice(1)}.`
    : `${count(same.count)} attempts since ${moment(same.since, now)}, up to this one, ${how}; ${good}.`;
}
