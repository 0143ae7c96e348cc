/** What a strict receiver with OAuth2 sees of a real service, on any runtime. */
import assert from "node:assert/strict";
import { OK, receiver } from "../support.ts";
import { expecting, listAll, makeApi, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { type Env, FIRST_KEY, makePlace, type Process } from "../../../e2e/process/support/process.ts";
import { eventually } from "../../../support/within.ts";

const response = (status: number, body: string): string =>
  `HTTP/1.1 ${status} Status\r\nContent-Length: ${body.length}\r\n\r\n${body}`;

/** The first token lacks a role. The second one must outlive kill -9, and every header must keep its spelling. */
export async function checkStrictReceiver(start: (env: Env) => Promise<Process>): Promise<void> {
  let issued = 0;
  await using rx = await receiver((socket, { head }) => {
    if (head.startsWith("POST /token")) socket.write(response(200, `{"access_token":"t${++issued}"}`));
    else socket.write(head.includes("\r\nAuthorization: Bearer t2") ? OK : response(403, ""));
  });
  const target = `127.0.0.1:${rx.port}`;
  await using place = await makePlace({
    PM_ALLOWED_TARGETS: target,
    PM_REQUESTS_PER_MINUTE: "0",
    PM_TENANT_REQUESTS_PER_MINUTE: "0",
  });
  await using first = await start(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "acme");
  const { id } = await expecting(
    201,
    call("POST", `/v1/tenants/${tenant}/webhooks`, {
      url: `http://${target}/in`,
      events: [TYPE],
      headers: { "X-Shop-TOKEN": "a", "x-plain": "b" },
      legacy_signature: {
        header: "X-Old-Signature",
        timestamp_header: "X-Old-Time",
        value: "{hex}",
        secret: "old",
      },
      auth: { type: "oauth2", token_url: `http://${target}/token`, client_id: "c", client_secret: "s" },
    }),
  );
  let total = 0;
  async function deliver(count: number): Promise<void> {
    const events = Array(count).fill({ type: TYPE, data: { n: "1" } });
    await expecting(201, call("POST", `/v1/tenants/${tenant}/owners/o/events/batch`, { events }));
    total += count;
    const attempts = await eventually("the attempts are recorded", async () => {
      const rows = await listAll(call, `/v1/webhooks/${id}/deliveries`);
      return rows.length >= total && rows;
    });
    assert.deepEqual([issued, attempts.filter(({ status }) => status !== "succeeded")], [2, []]);
  }
  await deliver(1);
  await deliver(20);
  await first.end("SIGKILL");
  await using _second = await start(place.env);
  await deliver(1);
  for (const { head } of rx.requests.filter(({ head }) => head.startsWith("POST /in"))) {
    assert.deepEqual(head.match(/^x-[\w-]+/gim)!.sort(), [
      "X-Old-Signature",
      "X-Old-Time",
      "X-Shop-TOKEN",
      "x-plain",
    ]);
  }
}
