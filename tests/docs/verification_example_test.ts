/** Runs the handler that `docs/guides/receive-and-verify.md` shows, against good and bad signatures. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { blocksOf } from "./support/blocks.ts";

/** Its spaces and its `42.50` would not survive a handler that parses the body before it verifies. */
const BODY = '{ "type": "order.paid", "data": { "buyer": "Zoë", "amount": 42.50 } }';
const OTHER_SECRET = `whsec_${btoa("the secret of another endpoint")}`;

interface Example {
  receive(request: Request): Promise<Response>;
  secret: string;
  /** What the handler has printed: the type of each event that it processed. */
  processed: string[];
}

/** Makes each load a new module, which remembers no event. */
let loads = 0;

async function loadExample(): Promise<Example> {
  const blocks = await blocksOf("docs/guides/receive-and-verify.md");
  const block = blocks.find(({ code }) => code.includes("function receive("));
  assert.ok(block, "the guide has no function receive");
  const source = `${block.code}
    const processed: string[] = [], console = { log: (line: string) => processed.push(line) };
    export { processed, secret }; // ${++loads}`;
  return await import(`data:application/typescript,${encodeURIComponent(source)}`);
}

function signedHeaders(id: string, secrets: string[], ageSeconds = 0): Record<string, string> {
  const timestamp = String(Math.floor(Date.now() / 1000) - ageSeconds);
  const signatures = secrets.map((secret) => {
    const key = Buffer.from(secret.slice("whsec_".length), "base64");
    return `v1,${createHmac("sha256", key).update(`${id}.${timestamp}.${BODY}`).digest("base64")}`;
  });
  return { "webhook-id": id, "webhook-timestamp": timestamp, "webhook-signature": signatures.join(" ") };
}

Deno.test("docs: the verification example refuses bad signatures, and processes an event once", async () => {
  const { receive, secret, processed } = await loadExample();
  const good = signedHeaders("evt_1", [secret]);
  const table: [reason: string, headers: HeadersInit, body: string, status: number, types: string[]][] = [
    ["no signature", { "webhook-id": "evt_1" }, BODY, 400, []],
    ["changed bytes", good, `${BODY} `, 400, []],
    ["a changed id", { ...good, "webhook-id": "evt_9" }, BODY, 400, []],
    ["another secret", signedHeaders("evt_1", [OTHER_SECRET]), BODY, 400, []],
    ["an old timestamp", signedHeaders("evt_1", [secret], 600), BODY, 400, []],
    ["a good signature, after bad ones with its id", good, BODY, 204, ["order.paid"]],
    ["a duplicate", good, BODY, 204, []],
    ["two signatures in a rotation", signedHeaders("evt_2", [OTHER_SECRET, secret]), BODY, 204, [
      "order.paid",
    ]],
  ];
  for (const [reason, headers, body, status, types] of table) {
    const response = await receive(new Request("http://127.0.0.1/hook", { method: "POST", headers, body }));
    assert.equal(response.status, status, reason);
    assert.deepEqual(processed.splice(0), types, reason);
  }
});
