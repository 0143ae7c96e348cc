/** Each option of the command has its effect, or gets an error, or a warning if nothing is lost. */
import assert from "node:assert/strict";
import { readLine } from "../../cli/read_line.ts";
import { COMMANDS } from "../../cli/commands/all.ts";
import { FIRST_KEY } from "../e2e/process/support/process.ts";
import { hosted } from "../support/hosted.ts";
import { runLine, terminalFor } from "./commands/daily/support.ts";
import { withScene } from "./import/support.ts";

Deno.test("options: a repeated list is joined, and any other repeated option is refused, in every command", () => {
  const lists = new Set<string>();
  for (const command of COMMANDS) {
    for (const [name, { value, many }] of Object.entries(command.options)) {
      if (value === undefined) continue;
      const read = (): unknown =>
        readLine(command, [...command.args ?? [], `--${name}=hunter2`, `--${name}=b`]).values[name];
      if (many) assert.deepEqual(read(), ["hunter2", "b"]);
      else if (value.includes(",")) {
        assert.equal(read(), "hunter2,b", name);
        lists.add(name);
      } else assert.throws(read, { message: `--${name} is given 2 times, but takes one value` });
    }
  }
  for (const name of ["events", "channels", "types", "permissions", "scopes"]) {
    assert.ok(lists.has(name), name);
  }
  const verify = COMMANDS.find(({ name }) => name === "verify")!;
  assert.throws(() => readLine(verify, ["--headers=-", "--body=-"]), /only one of .* standard input/);
});

Deno.test("options: what would be dropped is refused, and what only lacks its effect is named", async () => {
  await using h = await hosted();
  const id = await h.endpoint("acme"), [event] = await h.send("acme"), update = `endpoints update ${id}`;
  const env = { PYLOTA_URL: `http://127.0.0.1:${h.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const cases: [text: string, said: RegExp, code?: number][] = [
    [`alerts list --endpoint ${id} --endpoint b`, /--endpoint is given 2 times/, 2],
    ["send acme order.paid {} --channels=", /--channels is empty/, 2],
    ["send acme order.paid {} --id=", /--id is empty/, 2],
    ["send acme order.paid {} --channels a,,b", /--channels has an empty item/, 2],
    [`${update} --description=`, /--description is empty/, 2],
    [`${update} --header A:1 --header A:2`, /--header gives A two values/, 2],
    [`${update} --metadata a=1 --metadata a=2`, /--metadata gives a two values/, 2],
    [`${update} --metadata a=1,b=2`, /not split at commas/],
    [`${update} --on-dead stop`, /warning: .*on.dead/],
    [`${update} --filter {"id":1e999}`, /number/, 1],
    [`endpoints replay ${id} --event ${event} --status dead`, /--status needs --since/, 2],
    [`endpoints replay ${id} --since 31d`, /over 30 days/],
    [`resend --endpoint ${id} --since 31d`, /over 30 days/],
    [`resend --endpoint ${id} --since 30d --dry-run --dry-run`, /^$/],
    ["tenants create acme --name Other", /--name has no effect/],
    [
      "keys create --api --level tenant --tenant acme --permissions platform:ops",
      /even with platform:ops/,
    ],
    ["keys revoke  --yes", /"" is not an id/, 1],
    ["outbox install --print --postgres x", /--print or --postgres, not both/, 2],
    [`store thaw --store ${h.env.PM_STORE} --discard-import`, /--discard-import has no effect/],
    ["events list --type order.payed --format jsonl", /no rows. Check the spelling of --type/],
    [
      "listen 3000 --secret whsec_a --endpoint-id a --status 500 --port x",
      /--endpoint-id has no .*\n.*--status has no/,
      2,
    ],
    ["nonsense --help", /there is no command "nonsense"/],
  ];
  const wrong: string[] = [];
  for (const [text, said, expected = 0] of cases) {
    const { code, err } = await runLine(env, text);
    if (code !== expected || !said.test(err)) wrong.push(`${text}: ${code} ${err}`);
  }
  assert.deepEqual(wrong, []);
  const { out } = await runLine(env, `${update} --events order.paid --events webhook.test --json`);
  assert.deepEqual(JSON.parse(out).events.sort(), ["order.paid", "webhook.test"]);
});

Deno.test(
  "options: an import and a rotation show the service's warnings, and an unknown --enable-anyway is named",
  withScene(async ({ api, svix }) => {
    await using terminal = terminalFor(async (request) => {
      const response = await api.fetch(request), warnings = [{ path: "url", message: "is odd" }];
      if (request.method !== "POST" || !request.url.includes("/webhooks")) return response;
      return Response.json({ ...await response.json(), warnings }, { status: response.status });
    }, api.token);
    const { row: { id } } = svix.endpoint(svix.app("acme"));
    const { err } = await terminal.run(
      `import svix --url ${svix.url} --token ${svix.token} --enable-anyway ${id} --enable-anyway ep_typo`,
    );
    assert.deepEqual(err.match(/\S+(?= names no imported)/g), ["ep_typo"]);
    const [, created] = /^Service: [^]*warning: (whk_\w+): url is odd/.exec(err) ?? assert.fail(err);
    assert.match((await terminal.run(`endpoints rotate ${created}`)).err, /warning: url is odd/);
  }),
);
