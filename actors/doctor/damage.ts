/** Findings about damaged rows and lost deliveries. */
import type { Kv } from "../../lib/store/kv.ts";
import { lossesIn, reasonsText } from "../incidents/losses.ts";
import { failed, type Finding } from "./finding.ts";

const NAMED = 5;

/** @param keys as text, at least one */
export function damagedRowsFinding(check: string, keys: readonly string[]): Finding {
  const more = keys.length > NAMED ? ` and ${keys.length - NAMED} more` : "";
  return failed(
    check,
    `${keys.length === 1 ? "1 row is" : `${keys.length} rows are`} damaged: ${
      keys.slice(0, NAMED).join(", ")
    }${more}`,
    "Check the disk. After pylota-webhooks doctor --deep, pylota-webhooks dlq list says what to do with each row. " +
      "pylota-webhooks store copy --salvage saves what is readable.",
  );
}

export async function checkLosses(kv: Kv, now: number): Promise<Finding[]> {
  const losses = await lossesIn(kv, { level: "platform" }, now);
  if (losses.count === 0) return [];
  return [failed(
    "lost deliveries",
    `${losses.more ? "at least " : ""}${losses.count} ended without an attempt in the last day: ${
      reasonsText(losses)
    }`,
    "pylota-webhooks status names their endpoints. Send the events again from your application.",
  )];
}
