/** L1: mails made to be slow. They are read in the thread of the service, and on the event loop where there are no threads. */
import assert from "node:assert/strict";
import { type ParsedMessage, parseMail } from "../../actors/mail/message/parse.ts";
import { readMail } from "../../actors/mail/message/jobs.ts";
import { ApiError } from "../../lib/errors.ts";
import { realTimers } from "../../lib/runtime/ports.ts";
import { SideThread } from "../../lib/runtime/workers/side_thread.ts";
import { longestStall, MAX_STALL_MS } from "../support/stall.ts";
import { within } from "../support/within.ts";
import { ATTACKS, hostileMail } from "./hostile_mails.ts";

/** The same work takes up to twice the time of the processor while others use its caches. */
const ALLOWED_MS = 2 * MAX_STALL_MS;

/** One of each kind. The other test has them all. */
const DEAREST = [
  "html: links that never end",
  "html: entities",
  "flowed: quotes",
  "parts: fifty deep, then lines that look like a boundary",
  "parts: text",
  "addresses: groups",
];

type Outcome = ParsedMessage | ApiError;

/** A mail that is read, or refused for a reason that its sender can mend. */
function accepted(name: string, outcome: Outcome): void {
  if (outcome instanceof ApiError) assert.equal(outcome.status, 400, name);
  else assert.ok(outcome.text.isWellFormed(), name);
}
const refusal = (error: unknown): ApiError => {
  if (error instanceof ApiError) return error;
  throw error;
};

Deno.test("L1: no mail of 1 MB holds the event loop while the thread reads it", async () => {
  const thread = new SideThread(new URL("../../actors/side_worker.ts", import.meta.url), realTimers);
  try {
    for (const name of DEAREST) {
      const raw = hostileMail(ATTACKS[name]!);
      // Two, so that one waits for the thread. On a busy machine more would wait too long, and be told to come again.
      const read = (stranger: string) => within(name, thread.run(readMail, raw, stranger).catch(refusal));
      const ms = await longestStall(async () => {
        for (const outcome of await Promise.all([..."ab"].map(read))) accepted(name, outcome);
      });
      assert.ok(ms <= MAX_STALL_MS, `${name}: ${ms} ms`);
    }
  } finally {
    thread.close();
  }
});

Deno.test("L1: a mail of 1 MB is read in time also where there is no thread", async () => {
  for (const [name, attack] of Object.entries(ATTACKS)) {
    const raw = hostileMail(attack);
    const ms = await longestStall(
      async () => accepted(name, await parseMail(raw).catch(refusal)),
      ALLOWED_MS,
    );
    assert.ok(ms <= ALLOWED_MS, `${name}: ${ms} ms`);
  }
});
