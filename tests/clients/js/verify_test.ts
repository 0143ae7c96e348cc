/** `verify` of the JavaScript client, against the published vectors' signer and everybody's mistakes. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { webhook as forExpress } from "../../../clients/js/express.js";
import { webhook } from "../../../clients/js/fetch.js";
import { sign } from "../../../clients/js/testing.js";
import { type VerificationCode, VerificationError, verify } from "../../../clients/js/verify.js";

const SECRET = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
const OTHER = "whsec_C2FVsBQIhrscChlQIMV+b5sSYspob7oD";
const EVENT = { id: "evt_1", type: "order.paid", data: { amount: 42.5, note: "Grüße" } };
const BODY = JSON.stringify(EVENT);

/** Headers as the `standardwebhooks` package signs them, so many seconds ago. */
function signed(secret = SECRET, age = 0, body = BODY): Record<string, string> {
  const at = new Date(Date.now() - age * 1_000);
  return {
    "webhook-id": "evt_1",
    "webhook-timestamp": String(Math.floor(at.getTime() / 1_000)),
    "webhook-signature": new Webhook(secret).sign("evt_1", at, body),
  };
}

Deno.test("client verify: takes headers and bodies as every platform has them", async () => {
  const headers = signed();
  const capitals = Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [name.toUpperCase(), value]),
  );
  const bytes = new TextEncoder().encode(BODY);
  for (const given of [headers, new Headers(headers), capitals]) {
    for (const body of [BODY, bytes, bytes.buffer, Promise.resolve(BODY)]) {
      assert.deepEqual(await verify(SECRET, given, body), EVENT);
    }
  }
});

Deno.test("client verify: of several signatures one is enough, as while a secret is replaced", async () => {
  const mine = signed(), other = signed(OTHER)["webhook-signature"];
  const headers = { ...mine, "webhook-signature": `v1a,AAAA ${other} v1,%% ${mine["webhook-signature"]}` };
  assert.deepEqual(await verify(SECRET, headers, BODY), EVENT);
});

Deno.test("client verify: a tolerance admits a message that waited in a queue, and no older one", async () => {
  const within = (toleranceSeconds: number) =>
    verify(SECRET, signed(SECRET, 3_600), BODY, { toleranceSeconds });
  assert.deepEqual(await within(7_200), EVENT);
  await assert.rejects(within(1_800), { code: "too_old" });
  await assert.rejects(within(NaN), TypeError);
});

Deno.test("client verify: each mistake has its code, and the message says what to do", async () => {
  const headers = signed();
  const cases: [VerificationCode, RegExp, Parameters<typeof verify>][] = [
    // deno-lint-ignore no-explicit-any
    ["parsed_body", /Pass the raw text/, [SECRET, headers, JSON.parse(BODY) as any]],
    ["malformed_secret", /environment variable/, [undefined, headers, BODY]],
    ["malformed_secret", /whsec_/, [SECRET.slice(6), headers, BODY]],
    ["missing_header", /webhook-id, webhook-timestamp, webhook-signature missing/, [SECRET, {}, BODY]],
    ["malformed_timestamp", /Unix seconds/, [SECRET, { ...headers, "webhook-timestamp": "today" }, BODY]],
    ["too_old", /300 s/, [SECRET, signed(SECRET, 310), BODY]],
    ["too_new", /clock/, [SECRET, signed(SECRET, -400), BODY]],
    ["signature_mismatch", /another endpoint/, [OTHER, headers, BODY]],
    ["signature_mismatch", /exact text/, [SECRET, headers, JSON.stringify(EVENT, null, 2)]],
    ["not_json", /not JSON/, [SECRET, signed(SECRET, 0, "hello"), "hello"]],
  ];
  for (const [code, message, given] of cases) {
    await assert.rejects(verify(...given), (error) => {
      assert.ok(error instanceof VerificationError);
      assert.equal(error.code, code);
      assert.match(error.message, message);
      return true;
    });
  }
  assert.deepEqual(await verify(SECRET, signed(SECRET, 290), BODY), EVENT, "within the five minutes");
});

Deno.test("client verify: takes any JSON as the body, and the svix-* headers alone", async () => {
  for (const body of ["[1]", "null", '{"amount":1}']) {
    const headers = Object.fromEntries(
      Object.entries(signed(SECRET, 0, body)).map((
        [name, value],
      ) => [name.replace("webhook", "svix"), value]),
    );
    assert.deepEqual(await verify(SECRET, headers, body), JSON.parse(body));
    await assert.rejects(verify(OTHER, headers, body), { code: "signature_mismatch" });
    await assert.rejects(verify(SECRET, { ...headers, "svix-id": "" }, body), { code: "missing_header" });
  }
});

Deno.test("client verify: an option that cannot mean what it says is refused", async () => {
  const check = (options: unknown) => verify(SECRET, signed(), BODY, options as never);
  const refused: [options: unknown, message: RegExp][] = [
    [600, /not an object/],
    [{ endpoint_id: "whk_1" }, /Did you mean endpointId/],
    [{ endpointId: "" }, /endpointId is empty/],
    [{ toleranceSeconds: new Date() }, /not a number of seconds/],
    [{ toleranceSeconds: 300_000 }, /milliseconds.*Did you mean 300\?/],
  ];
  for (const [options, message] of refused) {
    await assert.rejects(check(options), { name: "TypeError", message });
  }
  for (const toleranceSeconds of ["600", 25 * 86_400, 300_001, Infinity, undefined]) {
    assert.deepEqual(await check({ toleranceSeconds, endpointId: undefined }), EVENT);
  }
  assert.deepEqual(await check(null), EVENT);
});

Deno.test("client adapters: the wrong adapter, a wrong option and a handler that cannot run are errors", async () => {
  const request = () => new Request("http://localhost/", { method: "POST", headers: signed(), body: BODY });
  await assert.rejects(webhook(SECRET, () => {})({ headers: {} } as never), /use pylota\/express/);
  await assert.rejects(forExpress(SECRET, () => {})(request(), {}, assert.ifError), /use pylota\/fetch/);
  assert.throws(() => webhook(SECRET, () => {}, { tolerance: 60 } as never), /Did you mean toleranceSeconds/);
  assert.throws(() => webhook(SECRET, () => {}, { handleTests: "false" } as never), /not a boolean/);
  const { error } = console, logged: unknown[] = [];
  using _ = { [Symbol.dispose]: () => void (console.error = error) };
  console.error = (_line, cause) => logged.push(cause);
  for (const handle of [undefined, {}, function* () {}, async function* () {}]) {
    assert.equal((await webhook(SECRET, handle as never)(request())).status, 500);
    assert.match(String(logged.pop()), /the handler must be a function/);
  }
});

Deno.test("client adapters: the kit's signed event reaches the handler, and its test event only on request", async () => {
  const handled: unknown[] = [];
  for (const [test, handleTests] of [[undefined, false], [true, false], [true, true]] as const) {
    const receive = webhook(SECRET, (event) => void handled.push([event.test, handleTests]), { handleTests });
    const init = await sign(SECRET, { type: "order.paid", data: { test: true }, test });
    assert.ok((await receive(new Request("http://localhost/", init))).ok);
  }
  assert.deepEqual(handled, [[undefined, false], [true, true]]);
});
