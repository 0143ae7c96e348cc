/** Follows the guide to ordered delivery: an owner is blocked, and each of the guide's cures releases it in order. */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { eventually } from "../support/within.ts";
import { blocksOf, program } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";

Deno.test("docs: the guide to ordered delivery finds a blocking event, and releases its owner", async (t) => {
  const [turnOn, sendTwo, list, trace, traceShown, resend, skip, enable, ...more] =
    (await blocksOf("docs/guides/order.md")).map(({ code }) => code);
  assert.deepEqual(more, [], "this test covers every block");

  let refusedSequence = 0, refusal = 422;
  const sequenceOf = ({ body }: { body: string }): number => JSON.parse(body).sequence;
  await using receiver = startReceiver((arrival) => sequenceOf(arrival) === refusedSequence ? refusal : 204);
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  await using _service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
  await expecting(201, call("PUT", "/v1/tenants/customer_42", { name: "Customer 42" }));
  await expecting(201, call("PUT", "/v1/event-types/order.paid", {}));
  // No retry comes by itself, so only the guide's commands can release the owner.
  const endpoint = {
    url: receiver.url("/in"),
    events: ["order.paid"],
    retry_schedule: [3600],
    catch_up: false,
  };
  const { id } = await expecting(201, call("POST", "/v1/tenants/customer_42/webhooks", endpoint));
  const env = {
    PATH: await pathWithCommand(place.folder),
    PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`,
    PYLOTA_KEY: FIRST_KEY,
    ENDPOINT: id,
  };
  const type = async (stdin: string, ids: Record<string, string> = {}): Promise<string> => {
    const { code, text } = (await program("sh", ["-eu"], { env: { ...env, ...ids }, stdin }))!;
    assert.equal(code, 0, `${stdin}\n${text}`);
    return text;
  };
  const assertAccepted = async (sequences: number[]): Promise<void> => {
    await eventually("the waiting events arrive", () => receiver.accepted().length >= sequences.length);
    assert.deepEqual(receiver.accepted().map(sequenceOf), sequences);
  };
  /** Sends two events, of which the receiver refuses the first. @returns its id, as the guide finds it. */
  const block = async (sequence: number): Promise<string> => {
    refusedSequence = sequence;
    await type(sendTwo!);
    const EVENT = /evt_\w+/.exec(await type(list!))![0];
    const waitsFor = await eventually(
      "the trace names the blocking event",
      async () => /waits for (evt_\w+).*\n/.exec(await type(trace!, { EVENT })),
    );
    assert.equal(waitsFor[0], traceShown!.replace(/evt_\w+/, waitsFor[1]!).replace("1)", `${sequence})`));
    return waitsFor[1]!;
  };

  assert.match(await type(turnOn!), /by owner; on dead: continue/);
  await t.step("resend", async () => {
    const BLOCKER = await block(1);
    refusedSequence = 0;
    await type(resend!, { BLOCKER });
    await assertAccepted([1, 2]);
  });
  await t.step("enable a disabled endpoint", async () => {
    [refusedSequence, refusal] = [3, 410];
    await type(sendTwo!);
    await eventually(
      "it is disabled",
      async () => !(await expecting(200, call("GET", `/v1/webhooks/${id}`))).enabled,
    );
    [refusedSequence, refusal] = [0, 422];
    await type(enable!);
    await assertAccepted([1, 2, 3, 4]);
  });
  await t.step("skip", async () => {
    await type(skip!, { BLOCKER: await block(5) });
    await assertAccepted([1, 2, 3, 4, 6]);
  });
});
