/** L1: mails made to be slow. They are read in the thread of the service, and on the event loop where there are no threads. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { ParsedMessage } from "../../../actors/mail/message/parse.ts";
import { readMail } from "../../../actors/mail/message/jobs.ts";
import { ApiError } from "../../../lib/errors.ts";
import { QUICK_MS } from "../../../lib/limits.ts";
import type { Budget } from "../../../lib/runtime/budget.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { makeSideWork } from "../../../lib/runtime/workers/side_work.ts";
import { SideThread } from "../../../lib/runtime/workers/side_thread.ts";
import { currentHost } from "../../support/host.ts";
import { PATIENCE_MS, within } from "../../support/within.ts";
import { ATTACKS, hostileMail } from "./hostile_mails.ts";

/** A mail is read, or refused for what is in it. A parser that is not linear in a megabyte would run into the deadline. */
async function assertAnswered(name: string, reading: Promise<ParsedMessage>): Promise<void> {
  const outcome = await within(name, reading.catch((error: Error) => error));
  if (!(outcome instanceof Error)) return assert.ok(outcome.text.isWellFormed(), name);
  assert.ok(outcome instanceof ApiError && outcome.status === 400, `${name}: ${outcome.message}`);
  assert.doesNotMatch(outcome.message, /takes too long/, name);
}

test("L1: every hostile mail of 1 MB is read or refused in the thread, and none on the event loop", async () => {
  const thread = new SideThread(
    currentHost().threads!.sideWork,
    realTimers,
    PATIENCE_MS,
  );
  const budget: Budget = { run: () => assert.fail("it is read on the event loop") };
  const sideWork = makeSideWork(thread);
  try {
    for (const [name, attack] of Object.entries(ATTACKS)) {
      await assertAnswered(name, sideWork.run(readMail, hostileMail(attack), { stranger: "a", budget }));
    }
  } finally {
    thread.close();
  }
});

test("L1: where there is no thread, a large mail is work that the request's budget may end", async () => {
  const declaredMs: number[] = [];
  const budget: Budget = { run: async (worstMs, work) => (declaredMs.push(worstMs), work()) };
  const raw = hostileMail(ATTACKS["html: links that never end"]!);
  await assertAnswered("links", makeSideWork(null).run(readMail, raw, { stranger: "a", budget }));
  assert.deepEqual(declaredMs.map((ms) => ms > QUICK_MS), [true]);
});
