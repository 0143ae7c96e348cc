/** The code that receivers copy, run in its framework: it takes what is signed, and nothing else. */
import assert from "node:assert/strict";
import { FRAMEWORKS } from "../../clients/receiver_code.ts";
import { formatSecret, signV1 } from "../../lib/signing/signing.ts";
import { eventually } from "../support/within.ts";
import { programOf, startReceiver } from "./support/receivers.ts";

const KEY = new Uint8Array(32).map((_, i) => 251 * i), OTHER = new Uint8Array(32).fill(7);
const SECRET = formatSecret(KEY);
const DATA = '{"order_id":"ord_Käse"}', ENVELOPE = `{"id":"evt_1","type":"order.paid","data":${DATA}}`;

/** About a source's largest request in base64. */
const LARGE_EVENT_BYTES = 7 * 1024 * 1024;

/** One framework of each language is also run with the data alone. */
const ALSO_BARE = new Set(["hono", "flask", "go", "rails", "laravel"]);
const CASES = FRAMEWORKS.flatMap((framework) => [
  { framework, bare: false, exactIntegers: false },
  ...ALSO_BARE.has(framework.id) ? [{ framework, bare: true, exactIntegers: false }] : [],
  ...framework.roundsIntegers ? [{ framework, bare: false, exactIntegers: true }] : [],
]);

type Variation = Partial<
  { key: typeof KEY; at: number; signed: string; body: string; also: string; isTest: boolean }
>;

for (const { framework, bare, exactIntegers } of CASES) {
  const BODY = bare ? DATA : ENVELOPE;
  const program = programOf(framework),
    missing = program === null ? " (not installed: see .ci/packages)" : "";
  Deno.test(
    `a receiver made with ${framework.title} verifies${bare ? " the data alone" : ""}${
      exactIntegers ? ", with exact integers" : ""
    }${missing}`,
    { ignore: program === null },
    async () => {
      const code = framework.code({
        secretName: "SHOP_WEBHOOK_SECRET",
        type: "order.paid",
        field: "order_id",
        bare,
        exactIntegers,
      });
      await using receiver = await startReceiver(framework, program!, code, { SHOP_WEBHOOK_SECRET: SECRET });
      const now = Math.floor(Date.now() / 1000);
      const send = async (
        { key = KEY, at = now, signed = BODY, body = signed, also = "", isTest = false }: Variation = {},
      ) => {
        const headers = {
          "content-type": "application/json",
          ...bare && { "webhook-event-type": "order.paid" },
          ...isTest && { "webhook-test": "true" },
          "webhook-id": "evt_1",
          "webhook-timestamp": String(at),
          "webhook-signature": also + signV1(key, "evt_1", at, new TextEncoder().encode(signed)),
        };
        const response = await fetch(receiver.url, { method: "POST", headers, body });
        await response.body?.cancel();
        return response.status;
      };
      assert.equal(await send({ body: BODY.replace("Käse", "Brot") }), 400, "a changed body");
      assert.equal(await send({ key: OTHER }), 400, "another secret");
      assert.equal(await send({ at: now - 600 }), 400, "signed ten minutes ago");
      assert.doesNotMatch(receiver.printed(), /ord_/, "nothing of what is refused is used");
      const example = BODY.replace("ord_Käse", "ord_example").replace('"data"', '"test":true,"data"');
      assert.equal(await send({ signed: example, isTest: true }), 204);
      assert.equal(await send(), 204, receiver.printed());
      assert.equal(await send({ also: "v1,AAAA v1a,BBBB " }), 204, "one of several signatures is enough");
      await eventually("it prints the field", () => receiver.printed().includes("ord_K"));
      assert.doesNotMatch(receiver.printed(), /ord_example/, "a test event is not acted on");
      const largest = BODY.replace('"ord_Käse"', `1,"note":"${"x".repeat(LARGE_EVENT_BYTES)}"`);
      assert.equal(await send({ signed: largest }), 204, "the largest event");
      if (framework.id === "go") {
        assert.equal(await send({ signed: BODY.replace(DATA, "[1]") }), 204);
        await eventually("data of another shape is not dropped", () => receiver.printed().includes("[1]"));
      }

      const others = String.raw`"a":"\" 12345678901234567890 \\","b":[0.12345678901234567890,1e+21,true]`;
      const isExact = exactIntegers || !framework.roundsIntegers;
      for (const id of isExact ? ["1234567890123456789", "-9007199254740993", "18446744073709551615"] : []) {
        assert.equal(await send({ signed: BODY.replace('"ord_Käse"', `${id},${others}`) }), 204);
        await eventually(`it prints every digit of ${id}`, () => receiver.printed().includes(id));
      }
    },
  );
}
