/** A date at the end of a range, and empty ranges: in the commands, the console and the API. */
import assert from "node:assert/strict";
import { stdout } from "node:process";
import { Line } from "../../../../cli/command.ts";
import { readLine } from "../../../../cli/read_line.ts";
import { COMMANDS } from "../../../../cli/commands/all.ts";
import { followed } from "../../console/endpoint/support.ts";
import { signedIn } from "../../console/support.ts";
import { type Api, withApi } from "../support.ts";
import { paid, shop } from "./support.ts";
import { sampleOf } from "../../../support/sizes.ts";

const TODAY = "2026-10-09", YESTERDAY = "2026-10-08";

/** A shop with an event and an attempt of today. */
async function withHistory(api: Api) {
  const { key, tenant, call, endpoint } = await shop(api), path = await endpoint();
  await call("POST", "/v1/events", paid());
  await call("POST", `${path}/test`);
  return { key, tenant, call, id: path.split("/").at(-1)! };
}

Deno.test(
  "commands: the same date at both ends selects that day, consecutive dates do not overlap, and an empty range gets a warning",
  withApi(async (api) => {
    const { key, id } = await withHistory(api);
    await using server = Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen() {} },
      (request) => api.fetch(request),
    );
    const env = { PYLOTA_URL: `http://127.0.0.1:${server.addr.port}`, PYLOTA_KEY: key };
    async function outputOf(text: string): Promise<string> {
      const command = COMMANDS.find(({ name }) => text.startsWith(`${name} `))!, { write } = stdout;
      const { values, args } = readLine(command, text.slice(command.name.length + 1).split(" "));
      const output: unknown[] = [], print = (value: unknown): void => void output.push(value);
      stdout.write = ((chunk: string, done: () => void) => (print(chunk), done(), true)) as never;
      try {
        await command.run(
          Object.assign(new Line(values, args, { env: () => env } as never), {
            answer: print,
            notice: print,
          }),
        );
      } finally {
        stdout.write = write;
      }
      return JSON.stringify(output);
    }
    for (
      const list of sampleOf([
        "events list",
        "events search order.paid",
        "audit list",
        `endpoints deliveries ${id}`,
      ])
    ) {
      for (const command of [list, `${list} --format csv`]) {
        assert.match(await outputOf(`${command} --since ${TODAY} --until ${TODAY}`), /(evt|aud)_0/, command);
        const before = await outputOf(`${command} --since ${YESTERDAY} --until ${TODAY}`);
        assert.doesNotMatch(before, /(evt|aud)_0/, command);
        const [advice] = /--until \S+?Z/.exec(before)!;
        assert.match(await outputOf(`${command} ${advice}`), /(evt|aud)_0/, command);
        assert.match(
          await outputOf(`${command} --since ${TODAY} --until ${YESTERDAY}`),
          /window is empty/,
          command,
        );
      }
    }
    assert.match(await outputOf("events list --until 9999-12-31"), /evt_0/);
    assert.match(await outputOf(`endpoints replay ${id} --since ${TODAY} --until ${TODAY}`), /"queued":1/);
  }),
);

Deno.test(
  "console: the same date at both ends selects that day",
  withApi(async (api) => {
    const { key, tenant, id } = await withHistory(api), visitor = await signedIn(api, key);
    const forms = ["resend", "cancel", "deliveries"].map((page) => `endpoints/${id}/${page}`);
    for (const page of [...forms, `${tenant}/events`, `${tenant}/audit`]) {
      const range = page.endsWith("deliveries")
        ? `after=${TODAY}&before=${TODAY}`
        : `what=dead&since=${TODAY}&until=${TODAY}`;
      const { status, text } = await followed(visitor, `/console/${page}?${range}`);
      assert.ok(status === 200 && /name="(until|before)"[^>]* value="2026-10-10T00:00"/.test(text), page);
    }
    assert.match(
      (await visitor.get(`/console/${tenant}/events/export?since=${TODAY}&until=${TODAY}`)).text,
      /evt_0/,
    );
  }),
);

Deno.test(
  "API: the same date at both ends selects that day, consecutive dates do not overlap, and an empty range is named",
  withApi(async (api) => {
    const { tenant, call, id } = await withHistory(api);
    const lists = [
      "events",
      `tenants/${tenant}/events`,
      "audit-events",
      "export/events",
      "export/audit-events",
    ];
    for (const list of [...lists, `webhooks/${id}/deliveries`, `webhooks/${id}/deliveries/export`]) {
      const [from, to] = lists.includes(list) ? ["since", "until"] : ["after", "before"];
      const get = (start: string, end: string) => call("GET", `/v1/${list}?${from}=${start}&${to}=${end}`);
      assert.match((await get(TODAY, TODAY)).text, /(evt|aud)_0/, list);
      assert.doesNotMatch((await get(YESTERDAY, TODAY)).text, /(evt|aud)_0/, list);
      const { status, headers, text } = await get(`${TODAY}T12:00Z`, `${TODAY}T12:00Z`);
      assert.equal(status, 200);
      assert.match(headers.get("pylota-warning") ?? text, /window is empty/, list);
    }
  }),
);
