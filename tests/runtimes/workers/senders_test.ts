/** The engine's side of the senders, against senders whose reports the test writes. */
import assert from "node:assert/strict";
import { failure } from "../../../lib/http/dial_result.ts";
import { dialOutcome } from "../../../lib/http/guard/dial_outcome.ts";
import { readFrames, toFrame } from "../../../runtimes/workers/sending/frames.ts";
import { fromPlatformError } from "../../../runtimes/workers/sending/post.ts";
import { Sender } from "../../../runtimes/workers/sending/sender.ts";
import { COOL_DOWN_MS, SENDER_SLACK_MS, Senders } from "../../../runtimes/workers/sending/senders.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { ManualTime } from "../../support/manual_time.ts";
import { eventually, within } from "../../support/within.ts";

const OK = { kind: "response", status: 200, retryAfter: null, body: Uint8Array.of(1, 2) };
const orderFor = (url: string) => ({ url, headers: {}, body: Uint8Array.of(7), timeoutMs: 30_000 });
const outcomeOf = (result) => dialOutcome(result, new URL("https://example.com/"), () => 0).outcome;
const OURS = { kind: "ours", reason: "platform_fault" };

function scripted() {
  const time = new ManualTime(), { timers, pending } = time.group(), calls = [];
  const senders = new Senders({
    timers,
    clock: () => time.now,
    senders: {
      getByName: (name) => ({
        async fetch(_url, { body }) {
          const urls = readFrames(body).values[0].map(({ url }) => url);
          return new Response(
            new ReadableStream({ start: (stream) => void calls.push({ name, urls, stream }) }),
          );
        },
      }),
    },
  });
  return {
    time,
    pending,
    senders,
    send: (...urls: string[]) => urls.map((url) => senders.send(orderFor(url))),
    call: (n: number) => eventually(`call ${n}`, () => calls[n]),
  };
}

Deno.test("senders: orders are packed six to a sender, and each result returns by itself, in any pieces", async () => {
  const { send, call } = scripted(), results = send(..."abcdefgh");
  const [first, second] = [await call(0), await call(1)];
  assert.deepEqual([first.name, first.urls, second.name, second.urls], ["0", [..."abcdef"], "1", [..."gh"]]);
  for (const byte of toFrame({ index: 4, result: OK })) first.stream.enqueue(Uint8Array.of(byte));
  assert.deepEqual(await within("e returns", results[4]), OK);
  send(..."ij");
  assert.deepEqual([await call(2), await call(3)].map(({ name, urls }) => [name, urls]), [["0", ["i"]], [
    "1",
    ["j"],
  ]]);
});

Deno.test("senders: one that is full against our count is passed over, and the order goes to the next", async () => {
  const { send, call, time } = scripted(), [result] = send("a");
  (await call(0)).stream.enqueue(toFrame({ index: 0, result: { kind: "full" } }));
  assert.equal((await call(1)).name, "1");
  (await call(1)).stream.enqueue(toFrame({ index: 0, result: OK }));
  assert.deepEqual(await within("it returns", result), OK);
  time.jump(time.now + COOL_DOWN_MS);
  send("b");
  assert.equal((await call(2)).name, "0");
});

Deno.test("D4: a sender that is reset, ends early or stays silent is a fault of ours", async () => {
  const { send, call, time, pending } = scripted();
  const ends = [(stream) => stream.error(new Error("reset")), (stream) => stream.close(), () => {
    time.jump(time.now + 30_000 + SENDER_SLACK_MS);
  }];
  for (const [n, end] of ends.entries()) {
    const [result] = send("a"), { name, stream } = await call(n);
    assert.equal(name, String(n), "one that failed is passed over");
    end(stream);
    assert.deepEqual(outcomeOf(await within("it returns", result)), OURS);
  }
  assert.equal(pending(), 0);
});

Deno.test("senders: a stop ends what is under way, and leaves no timer", async () => {
  const { send, call, senders, pending } = scripted(), results = send("a");
  await call(0);
  results.push(...send("b"));
  senders.close();
  assert.deepEqual(await Promise.all(results), [
    failure("connect", "shutdown"),
    failure("connect", "shutdown"),
  ]);
  assert.equal(pending(), 0);
});

Deno.test("sender: it sends no seventh request, whoever asks, and tells so while others hang", async () => {
  const held = Promise.withResolvers<number>(), sender = new Sender();
  let open = 0;
  await using receiver = startReceiver(() => (open++, held.promise));
  using _release = { [Symbol.dispose]: () => held.resolve(204) };
  const ask = (count: number) => {
    const body = toFrame(Array.from({ length: count }, () => orderFor(receiver.url("/"))));
    return within("it responds", sender.fetch(new Request("http://sender/", { method: "POST", body })));
  };
  const reportsOf = async (response: Response) =>
    readFrames(await within("it ends", response.bytes())).values.map(({ result }) =>
      result.status ?? result.kind
    );
  const first = ask(5);
  await eventually("five requests hang", () => open === 5);
  const second = await ask(3);
  held.resolve(204);
  assert.deepEqual(await reportsOf(await first), Array(5).fill(204));
  assert.deepEqual(await reportsOf(second), ["full", "full", 204]);
  assert.equal(open, 6);
});

Deno.test("D4: of the platform's errors only those about the receiver are charged", () => {
  const CASES = {
    "Network connection lost.": "connect",
    "Network connection failed: failed to lookup address information: Name or service not known": "dns",
    "Network connection failed: TLS handshake failed: invalid peer certificate: Expired": "tls",
    "Server returned invalid HTTP response: The headers sent by the server are not valid.": "connect",
    "Network connection failed: failed to lookup address information: Temporary failure in name resolution":
      null,
    "internal error; reference = 5nh2sef5": null,
    "Too many subrequests.": null,
  };
  for (const [message, error] of Object.entries(CASES)) {
    assert.equal(outcomeOf(fromPlatformError(new Error(message))).error ?? null, error, message);
  }
});
