/** Finds the e-mails that the server has not taken. They show the refusals that come only after the message. */
import { DAY_MS } from "../../../lib/limits.ts";
import type { MailFault } from "../../../lib/runtime/mailer.ts";
import type { Kv } from "../../../lib/store/kv.ts";
import { alertKeys } from "../../../lib/store/rows/alerts.ts";
import { failed, type Finding, warning } from "../finding.ts";
import { wordsOf } from "./fault_words.ts";

const MAX_ROWS = 10_000;

/** One finding for each reason. */
export async function checkWaiting(kv: Kv): Promise<Finding[]> {
  const faults: MailFault[] = [];
  for await (const { value } of kv.list({ prefix: alertKeys.queues() }, { limit: MAX_ROWS })) {
    faults.push(...value.flatMap(({ fault }) => fault as MailFault | undefined ?? []));
  }
  return Array.from(Map.groupBy(faults, ({ reason }) => reason), ([reason, same]) => {
    const [what, fix] = wordsOf(same[0]!),
      count = same.length === 1 ? "1 e-mail waits" : `${same.length} e-mails wait`;
    // Any other reason may concern one address, or be over: the doctor's own session shows whether it concerns all.
    const finding = reason === "sender" || reason === "account" ? failed : warning;
    return finding("smtp", `${count} for the mail server: ${what}`, `${fix} Waiting e-mails are retried.`);
  });
}

export async function checkGivenUp(kv: Kv, now: number): Promise<Finding[]> {
  const addresses = new Set<string>();
  let list = "";
  for await (const { key, value } of kv.list({ prefix: alertKeys.allRecipients() }, { limit: MAX_ROWS })) {
    for (const { address, failed_at } of value) {
      if (failed_at === null || now - failed_at > DAY_MS) continue;
      addresses.add(address);
      list ||= `${key[1] === key[2] ? "--tenant" : "--endpoint"} ${key[2] as string}`;
    }
  }
  if (addresses.size === 0) return [];
  const count = addresses.size === 1 ? "1 address" : `${addresses.size} addresses`;
  return [warning(
    "smtp",
    `e-mails to ${count} were given up in the last 24 hours`,
    `The log lines alert_email_failed give the reason. To see one such address, run: pylota-webhooks alerts list ${list}`,
  )];
}
