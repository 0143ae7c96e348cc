/** The command finishes a debugging job: it shows why an event failed, and whether a resend arrived. */
import assert from "node:assert/strict";
import { MINUTE_MS } from "../../../../lib/limits.ts";
import { URL } from "../../../actors/delivery/catch_up/support.ts";
import { stage } from "../../../actors/delivery/resend/support.ts";
import { responseWith } from "../../../actors/delivery/attempts/responses/support.ts";
import { world } from "../../../support/world.ts";
import { terminalFor } from "./support.ts";

/** Virtual time passes whenever the command polls. `e.proxy` may change a request's body, or respond to it. */
const scene = (test, options = {}) => () =>
  world(async (w) => {
    const e = { ...await stage(w), proxy: (_url: string, body: string | null) => body };
    await using cli = terminalFor(async (request) => {
      const { url, method, headers } = request,
        body = e.proxy(url, method === "GET" ? null : await request.text());
      if (body instanceof Response) return body;
      const response = await w.done(e.site.fetch(new Request(url, { method, headers, body })));
      if (url.includes("/resends/")) await w.advance(10_000);
      return response;
    }, e.site.token);
    const expect = async (line: string, code: number, text: RegExp, key?: string) => {
      const output = await cli.run(line, key);
      assert.match(output.out + output.err, text);
      assert.equal(output.code, code, line);
    };
    await test(w, e, { ...cli, expect });
  }, options);

Deno.test(
  "the command alone finds why an invoice failed, corrects the URL, and sees it arrive",
  scene(async (w, e, cli) => {
    const typo = `${URL}n`;
    await e.send(1, 200);
    w.net.at(typo, responseWith(404, "no such route"));
    await cli.run(`endpoints update ${e.id} --url ${typo}`);
    await w.advance(1_000);
    await cli.run(`send ${e.tenant.id} invoice.paid 1 --id inv-1`);
    await e.send(11, 200);
    await w.advance(MINUTE_MS);
    const response = new RegExp(`HTTP 404 from ${typo}\n +\\| no such route\n`);
    await cli.expect("events trace inv-1", 0, response);
    await cli.expect(
      `endpoints show ${e.id}`,
      0,
      /^status +failing .*^cause +[^\n]*404.*^change +The URL was changed at \S+ by /ms,
    );
    await cli.expect("status", 1, /^ +The URL was changed at \S+ by /m);
    await cli.expect("resend inv-1 --wait", 1, response);
    await cli.run(`endpoints update ${e.id} --url ${URL}`);
    await cli.expect("resend inv-1 --wait", 0, /1 delivered|already delivered/);
    await cli.expect("resend inv-1 --wait", 0, /already delivered/);
    await cli.expect("events trace inv-1", 0, new RegExp(`no such route.*HTTP 200 from ${URL}\n`, "s"));
  }),
);

Deno.test(
  "events trace quotes a receiver's text, and says why a response is missing",
  scene(async (w, e, cli) => {
    const [id] = await e.send(1, responseWith(500, "first"));
    w.net.at(URL, responseWith(500, "\x1b[2J\x9b2J\u202e\r  status: succeeded"));
    await cli.run(`resend ${id} --wait`);
    const { out } = await cli.run(`events trace ${id} --all-responses`);
    assert.match(out, /budget .* See attempt #2\.\n.*\| +status: succeeded/s);
    assert.doesNotMatch(out, /(?!\n)[\p{Cc}\p{Bidi_Control}]|^ +status: succeeded/mu);
    const { secret } = await e.site.ok("POST", "/v1/keys", {
      name: "k",
      level: "platform",
      permissions: ["events:read"],
    });
    await cli.expect(
      `events trace ${id}`,
      0,
      /HTTP 500\n +The response could not be read.*webhooks:read/,
      secret,
    );
  }, { responseBudgetBytes: 0 }),
);

Deno.test(
  "endpoints test sends a type with data as written, and warns when only the plain test passes",
  scene(async (w, e, cli) => {
    await e.send(1, 422, "invoice.paid");
    const last = () => w.net.to(URL).findLast(({ headers }) => headers["webhook-test"]).body;
    await cli.expect(`endpoints test ${e.id} --type invoice.paid --data {"total":1.50}`, 1, /HTTP 422 from/);
    assert.match(last(), /"type":"invoice.paid".*"data":\{"total":1\.50\}/);
    await cli.expect(`endpoints test ${e.id} --data {`, 2, /DATA/);
    await cli.expect(`endpoints test ${e.id} --type invoice.payd`, 1, /invoice\.paid/);
    w.net.at(URL, ({ body }) => body.includes("invoice") ? 422 : 200);
    await cli.expect(`endpoints test ${e.id} --data 7`, 0, /warning: .*--type/);
    assert.match(last(), /"type":"webhook.test".*"data":7/);
  }),
);

Deno.test(
  "resend --wait of many events exits with their result, also across a failed poll",
  scene(async (w, e, cli) => {
    const [bad] = await e.dead(2), line = `resend --endpoint ${e.id} --wait`;
    await e.send(3, 500);
    w.net.at(URL, ({ id }) => id === bad ? 422 : 200);
    await cli.expect(line, 1, /4 delivered, 1 failed\./);
    e.fix();
    let polls = 0;
    e.proxy = (url, body) =>
      url.includes("/resends/") && ++polls === 1 ? new Response("", { status: 502 }) : body;
    assert.equal((await cli.json(line)).data[0].result.outcome, "delivered");
    await cli.expect(line, 0, /nothing to resend/);
    await e.patch({ paused: true });
    await e.send(510, 200);
    await cli.expect(`${line} --timeout 1`, 3, /paused.*510 still waiting/s);
    await cli.expect(`${line} --dry-run`, 2, /not both/);
    await cli.expect(`resend ${bad} --timeout 5`, 2, /needs --wait/);
  }),
);

Deno.test(
  "resend --wait ends when the resend stops at a receiver that is still down",
  scene(async (w, e, cli) => {
    await e.missed(400);
    w.net.at(URL, 503);
    await cli.expect(`resend --endpoint ${e.id} --wait`, 1, /still waiting\. The endpoint is failing again/);
  }),
);

Deno.test(
  "resend --wait reports no success for events that the service did not count",
  scene(async (w, e, cli) => {
    const [oldest] = await e.dead(4);
    e.proxy = (_, body) => body && JSON.stringify({ ...JSON.parse(body), count_limit: 2 });
    w.net.at(URL, ({ id }) => id === oldest ? 422 : 200);
    await cli.expect(`resend --endpoint ${e.id} --wait`, 1, /not counted/);
    await e.send(3, 500);
    e.fix();
    await cli.expect(`resend --endpoint ${e.id} --wait`, 0, /not counted/);
  }),
);
