/** "Copy as curl": a real shell and a real curl send what was sent. */
import assert from "node:assert/strict";
import { asCurl, type Sent } from "../../../routes/console/pages/delivery/curl.ts";
import { runProgram, within } from "../../support/within.ts";

Deno.test("curl: the command sends the same address, headers and body, whatever stands in them", async () => {
  const got: Sent[] = [];
  const receiver = Deno.serve({ port: 0, hostname: "127.0.0.1", onListen: () => {} }, async (request) => {
    got.push({ url: request.url, headers: Object.fromEntries(request.headers), body: await request.text() });
    return new Response(null, { status: 204 });
  });
  const sent: Sent = {
    url: `http://127.0.0.1:${receiver.addr.port}/a[1-3]?list={a,b}&x='$(id)'`,
    headers: {
      "content-type": "application/json",
      "content-length": "1",
      "x-note": 'it\'s `id` $HOME \\ !! "quoted"',
      "x-empty": "",
    },
    body: `@/etc/hostname {"note":"it's $(id) \`id\` \\n 100 %","more":"über\nzwei"}`,
  };
  try {
    await runProgram("sh", ["-c", `${asCurl(sent)} --silent --fail`]);
  } finally {
    await within("the receiver ends", receiver.shutdown());
  }
  assert.equal(got.length, 1);
  const [{ url, headers, body }] = got as [Sent];
  assert.equal(url, sent.url);
  assert.equal(body, sent.body);
  assert.equal(headers["content-type"], "application/json");
  assert.equal(headers["x-note"], sent.headers["x-note"]);
  assert.equal(headers["x-empty"], "");
});
