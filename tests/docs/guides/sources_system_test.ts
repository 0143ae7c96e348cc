/** Follows the guide to sources: a request with Stripe's signature reaches a handler on a laptop, and is replayed. */
import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { makePlace, platformKey, startService } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { eventually } from "../../support/within.ts";
import { program, ROOT } from "../support/blocks.ts";
import { pathWithCommand } from "../support/installed.ts";
import { end, shell } from "../support/terminal.ts";
import { codeWith } from "./support.ts";

const block = (text: string): Promise<string> => codeWith("docs/guides/sources.md", text);

Deno.test("docs: a source's event reaches a local handler through listen, and is replayed", async () => {
  await using handler = startReceiver();
  await using place = await makePlace();
  const PYLOTA_KEY = await platformKey(place.env), PATH = await pathWithCommand(place.folder);
  await using _service = await startService(place.env);
  const env = { PATH, PYLOTA_KEY, PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}` };

  async function run(stdin: string, more: Record<string, string> = {}): Promise<string> {
    const ran = await program("sh", ["-eu"], { stdin, env: { ...env, ...more } });
    assert.equal(ran!.code, 0, ran!.text);
    return ran!.stdout;
  }

  /** Runs `listen` until the handler has one more request, which the printed secret must verify. */
  async function listen(line: string, cause?: () => Promise<void>): Promise<void> {
    const before = handler.arrivals.length;
    const listener = shell(line.replace("localhost:3000/stripe", handler.url("/stripe")), ROOT, env);
    try {
      await listener.says(/whsec_\S+\n/);
      await cause?.();
      const { headers, body } = await eventually("the request arrives", () => handler.arrivals[before]);
      const [, time, signature] = /^t=(\d+),v1=(\w+)$/.exec(headers["stripe-signature"]!)!;
      const secret = /whsec_\S+/.exec(listener.output)![0];
      assert.equal(signature, createHmac("sha256", secret).update(`${time}.${body}`).digest("hex"));
      assert.equal(JSON.parse(body).id, "evt_1Nq8");
    } finally {
      await end(listener, "SIGINT");
    }
  }

  const created = await run((await block("sources create")).replace(/ --url \S+/, ""));
  const SOURCE_URL = env.PYLOTA_URL + /\/in\/\S+/.exec(created)![0];
  await run(await block("sources update"));
  await listen(await block("--source stripe\n"), async () => {
    assert.match(await run(await block("openssl"), { SOURCE_URL }), /"duplicate":false/);
  });
  assert.match(await run(await block("events list")), /EVENT_ID\n.* stripe\.invoice\.paid .* evt_1Nq8$/m);
  await listen(await block("--replay"));
});
