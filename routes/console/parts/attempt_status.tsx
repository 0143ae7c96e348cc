/** The status of an attempt in a list. Its row has only the retry that was planned then, so its delivery's state is read. */
import { readStates } from "../../../actors/delivery/attempts/delivery_state.ts";
import { UNSENT } from "../../../lib/failures/attempt_errors.ts";
import type { AttemptId } from "../../../lib/ids.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import type { AttemptRow, DeliveryState } from "../../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { outcomeText } from "../status.tsx";
import type { Html } from "../table.ts";
import type { Tone } from "../ui/kit.ts";

/** An attempt's response in short: `200`, `422`, `timeout`. */
export const HttpStatus = ({ attempt }: { attempt: Parameters<typeof outcomeText>[0] }): Html => (
  <span class={attempt.error === null || UNSENT.has(attempt.error) ? "http" : "http bad"}>
    {outcomeText(attempt)}
  </span>
);

/** What became of a delivery after an attempt that did not deliver it. Null: neither, or it is not known. */
export type FollowUp = "retrying" | "delivered later" | null;

export function attemptStatus(
  { status, error }: { status: AttemptRow["status"]; error: string | null },
  followUp: FollowUp = null,
): { tone: Tone; word: string } {
  if (status === "succeeded") return { tone: "ok", word: "Delivered" };
  if (status === "skipped") return { tone: "idle", word: "Skipped" };
  const [tone, word]: [Tone, string] = UNSENT.has(error)
    ? ["idle", "Not sent"]
    : status === "dead"
    ? ["bad", "Dead"]
    : ["warn", "Failed"];
  if (followUp === null) return { tone, word };
  return { tone: followUp === "retrying" ? tone : "idle", word: `${word}, ${followUp}` };
}

function followUpOf(endpoint: EndpointRow, attempt: AttemptRow, state: DeliveryState | null): FollowUp {
  if (state === null) return null;
  if (state.status === "succeeded") return state.attempt > attempt.attempt ? "delivered later" : null;
  const isSentTo = endpoint.enabled && endpoint.deleted_at === null;
  return isSentTo && state.status === "failed" && attempt.next_attempt_at !== null ? "retrying" : null;
}

export async function readFollowUps(
  kv: Kv,
  endpoint: EndpointRow,
  attempts: readonly AttemptRow[],
): Promise<Map<AttemptId, FollowUp>> {
  const failed = attempts.filter(({ error }) => error !== null);
  if (failed.length === 0) return new Map();
  const states = await readStates(kv, endpoint.id, failed.map(({ event }) => event));
  return new Map(failed.map((one, i) => [one.id, followUpOf(endpoint, one, states[i]!.row)]));
}
