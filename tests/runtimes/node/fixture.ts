/** Small programs on Node's host, for `process_system_test.ts` and `paused_system_test.ts`. The first argument names one. */
import process from "node:process";
import { readMail } from "../../../actors/mail/message/jobs.ts";
import { PIECE_MS } from "../../../lib/limits.ts";
import { makeBudgets } from "../../../lib/runtime/budget.ts";
import { inThread } from "../../../lib/runtime/sandbox/runners.ts";
import { FairSandbox } from "../../../lib/runtime/sandbox/sandbox.ts";
import { SideThread } from "../../../lib/runtime/workers/side_thread.ts";
import { nodeHost } from "../../../runtimes/node/host.ts";
import { pause } from "../../support/within.ts";

const host = nodeHost(), [program, argument] = process.argv.slice(2);

const PROGRAMS: Record<string, () => unknown> = {
  prints() {
    console.log("x".repeat(Number(argument)));
    console.error("printed");
    host.process.end(3);
  },

  rejects() {
    host.cron("sweep", "* * * * *", async () => {});
    void Promise.reject(new Error("nobody handles this"));
  },

  async dials() {
    const dialer = host.pinnedDialer!({ ...host, permits: () => true });
    const url = new URL(`https://hooks.example.com:${argument}/`);
    const result = await dialer.dial({
      url,
      address: "127.0.0.1",
      headers: {},
      body: Uint8Array.of(),
      timeoutMs: 60_000,
    });
    console.log(result.kind === "response" ? result.status : result.detail);
    host.process.end(0);
  },

  hangs() {
    host.process.startWatchdog!();
    for (;;);
  },

  /** Harmless work under every kind of deadline, until SIGTERM. Any failure is an unhandled rejection. */
  async works() {
    const { threads, timers } = host,
      budgetOf = makeBudgets(host),
      side = new SideThread(threads!.sideWork, timers);
    const sandbox = new FairSandbox(inThread(timers, threads!.sandbox), timers, console.error);
    const mail = new TextEncoder().encode(
      `From: a@example.com\r\nSubject: hi\r\n\r\n${"word word\r\n".repeat(90_000)}`,
    );
    const code = "export default () => { for (let i = 0; i < 3e5; i++); return { body: 1 }; }";
    const kinds = {
      mail: async () => (await side.run(readMail, mail, "a")).subject === "hi",
      code: async () => (await sandbox.run({ code, event: "{}", maxBytes: 9 }, "a", "a")).kind === "made",
      budget:
        async () => (await pause(0),
          await budgetOf("a").run(PIECE_MS, () => mail.subarray(0, 100_000).toSorted().length > 0)),
    };
    const runOnce = async (name: string, work: () => Promise<boolean>) => {
      if (!await work()) throw new Error(`${name} failed`);
    };
    let stopping = false;
    host.process.onStopSignal(() => stopping = true);
    host.process.startWatchdog!();
    await Promise.all(
      Object.entries(kinds).map(async ([name, work]) => {
        await runOnce(name, work);
        console.log(`${name} works`);
        while (!stopping) await runOnce(name, work);
        await runOnce(name, work);
      }),
    );
    host.process.end(0);
  },
};

await PROGRAMS[program!]!();
