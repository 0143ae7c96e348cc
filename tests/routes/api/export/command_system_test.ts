/** `pylota-webhooks` searches and exports over a real connection, and Python reads the files. */
import assert from "node:assert/strict";
import { json, pmail } from "../../../cli/support.ts";
import { expecting, makeApi, makeTenant } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, startService } from "../../../e2e/process/support/process.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { needsPython, python } from "../../../support/python.ts";
import { eventually } from "../../../support/within.ts";

const OWNERS = ['=HYPERLINK("x")', "007", 'Größe, "注文"', "order-1001"];
const DATA = '{"id":12345678901234567890,\n"price":1.10,"note":"=1+1\u2028needle"}';

const READ_FILES = `
import csv, decimal, json, sys
rows = list(csv.DictReader(open(sys.argv[1], encoding="utf-8-sig", newline=""), strict=True))
lines = [json.loads(line, parse_float=decimal.Decimal) for line in open(sys.argv[2], encoding="utf-8").read().splitlines()]
data = lines[0]["payload"]["data"]
assert json.loads(rows[0]["payload"], parse_float=decimal.Decimal)["data"] == data
print(json.dumps([[row["owner_id"] for row in rows], [line["owner_id"] for line in lines], str(data["id"]), str(data["price"])]))
`;

Deno.test({
  ...needsPython("pmail: events search, and exports that Python reads"),
  async fn() {
    await using receiver = startReceiver(() => 502);
    await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
    await using _service = await startService(place.env);
    const env = { ...place.env, PYLOTA_URL: `http://127.0.0.1:${place.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
    const api = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(api, "acme");
    await api("PUT", `/v1/tenants/${tenant}/event-types/sale.closed`, { schema: true });
    const endpoint = await expecting(
      201,
      api("POST", `/v1/tenants/${tenant}/webhooks`, { url: receiver.url("/in"), events: ["sale.closed"] }),
    );
    for (const owner of OWNERS) {
      const response = await fetch(`${env.PYLOTA_URL}/v1/events`, {
        method: "POST",
        headers: { authorization: `Bearer ${FIRST_KEY}`, "content-type": "application/json" },
        body: `{"tenant":"${tenant}","type":"sale.closed","owner":${JSON.stringify(owner)},"data":${DATA}}`,
      });
      assert.ok(response.ok, await response.text());
    }
    await eventually("every event has an attempt", async () => {
      const { data } = await expecting(200, api("GET", `/v1/webhooks/${endpoint.id}/deliveries`));
      return data.length >= OWNERS.length;
    });

    const found = await pmail(env, "events", "search", "needle", "--since", "1h");
    assert.match(found.stdout, /order-1001 .* retrying +payload: .*needle/);
    assert.match(found.stderr, /^Searched \d+ events, back to \d{4}-/m);
    const byId = await json(env, ["events", "search", "order-1001", "--tenant", tenant]);
    assert.deepEqual([byId.data.length, byId.search.method], [1, "id"]);
    assert.match(
      (await pmail(env, "endpoints", "deliveries", endpoint.id)).stdout,
      /order-1001 +1 +failed +502/,
    );

    const files: string[] = [];
    try {
      for (const format of ["csv", "jsonl"]) {
        const ran = await pmail(
          env,
          "events",
          "list",
          "--type",
          "sale.closed",
          "--format",
          format,
          "--payload",
        );
        assert.equal(ran.code, 0, ran.stderr);
        files.push(await Deno.makeTempFile());
        await Deno.writeTextFile(files.at(-1)!, ran.stdout);
      }
      const read = await python(["-c", READ_FILES, ...files]);
      assert.equal(read.code, 0, read.stderr);
      const inCsv = OWNERS.map((owner, i) => i < 2 ? `'${owner}` : owner);
      assert.deepEqual(JSON.parse(read.stdout), [
        inCsv.toReversed(),
        OWNERS.toReversed(),
        "12345678901234567890",
        "1.10",
      ]);
    } finally {
      await Promise.all(files.map((file) => Deno.remove(file)));
    }

    // The export's search would take an owner's id for an event's.
    const byOwner = await pmail(env, "events", "list", "--event-id", "order-1001", "--format", "csv");
    assert.deepEqual([byOwner.code, byOwner.stdout], [2, ""]);

    const cut = await pmail(env, "endpoints", "failures", "--limit", "1");
    assert.deepEqual([cut.code, cut.stdout.trimEnd().split("\r\n").length], [0, 3]);
    assert.match(cut.stderr, /the limit of 1 is reached/);
  },
});
