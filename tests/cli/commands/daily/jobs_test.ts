/** The daily jobs of the command, with platform, partner and tenant keys. */
import assert from "node:assert/strict";
import { checkBacklog } from "../../../../actors/doctor/backlog.ts";
import { failed, ok } from "../../../../actors/doctor/finding.ts";
import { condensed } from "../../../../cli/doctor/command.ts";
import { type Json, URL_OK, withApi, world as accounts } from "../../../routes/api/support.ts";
import { seedOutage } from "../../../routes/console/outage.ts";
import { sameEvents, stage } from "../../../actors/delivery/resend/support.ts";
import { world } from "../../../support/world.ts";
import { terminalFor, terminalIn } from "./support.ts";

const idsOf = ({ data }: Json): string[] => data.map(({ id }: Json) => id);

Deno.test(
  "send: data keeps its digits from an argument and from a Windows file, and an id is sent once",
  withApi(async (api) => {
    const { platform, p, loneKey } = await accounts(api),
      data = '{"id":12345678901234567890,"sum":42.50,"to":"Zoë"}';
    await using cli = terminalFor(api.fetch, platform);
    await using stack = new AsyncDisposableStack();
    const file = stack.adopt(await Deno.makeTempFile(), Deno.remove);
    await Deno.writeTextFile(file, `\uFEFF${data}\r\n`);
    for (
      const [key, tenant, given] of [[platform, "acme", data], [p.key, "acme", `@${file}`], [
        p.tenantKey,
        p.tenant,
        `--file ${file}`,
      ]]
    ) {
      const line = `send ${tenant} order.paid ${given} --id one --owner o1 --channels eu,vip --priority low`;
      const { event } = await cli.json(line, key);
      assert.ok((await cli.run(`events show ${event.id}`)).out.includes(data));
      const traced = (await cli.json(`events trace ${event.id}`)).event;
      assert.deepEqual([traced.event_id, traced.owner_id, traced.channels], ["one", "o1", ["eu", "vip"]]);
      assert.match((await cli.run(`events trace ${event.id}`)).out, /^its priority: low$/m);
      assert.match((await cli.run(line, key)).out, /nothing was sent/);
      const other = await cli.run(line.replace(given, '{"id":2}'), key);
      assert.deepEqual([other.code, other.out, other.err.includes(event.id)], [1, "", true], other.err);
    }
    assert.match((await cli.run("send acem order.paid {}")).err, /no endpoint of acem receives it/);
    assert.equal((await cli.json("send acme order.paid {}", loneKey)).error.code, "tenant_not_found");
    await Deno.writeTextFile(file, '{}\n,"owner":"x"');
    const mistakes = [
      ['1,"owner":"x"', 2, /DATA is not valid JSON/],
      [`@${file}`, 1, /line 2, column 1/],
      [file, 2, /DATA names a file/],
      [`{} --file ${file}`, 2, /not both/],
      ["{} --priority high", 2, /--priority must be one of low, normal/],
    ] as const;
    for (const [given, expected, message] of mistakes) {
      const { code, err } = await cli.run(`send acme order.paid ${given}`);
      assert.ok(code === expected && message.test(err), err);
    }
  }, { unknownTypes: "register" }),
);

Deno.test(
  "send: data in the place of TYPE is not sent, since a rejected event is an incident",
  withApi(async (api) => {
    await using cli = terminalFor(api.fetch, (await api.key()).secret);
    for (const data of ['{"a":1}', "[1]", "@order.json", "-"]) {
      const { code, err } = await cli.run(`send order.paid ${data}`);
      assert.ok(code === 2 && /give TENANT and TYPE before DATA/.test(err), err);
    }
  }),
);

Deno.test(
  "send: an unknown type names the command that registers it",
  withApi(async (api) => {
    await using cli = terminalFor(api.fetch, (await api.key()).secret);
    assert.match((await cli.json("send acme order.paid {}")).error.fix, /types push/);
  }),
);

Deno.test(
  "endpoints list: all pages of all tenants in the key's reach, or only the key's own scope",
  withApi(async (api) => {
    const { platform, p, q, lone } = await accounts(api);
    await using cli = terminalFor(api.fetch, platform);
    const create = async (tenant: string | null, key = platform): Promise<string> =>
      (await api.call("POST", `/v1${tenant ? `/tenants/${tenant}` : ""}/webhooks`, {
        key,
        body: { url: URL_OK, events: ["*"] },
      })).body.id;
    assert.equal((await cli.run("endpoints list")).out, "none\n");
    const ofTenant = await create(p.tenant), ofPartner = await create(null, p.key);
    const all = [ofTenant, ofPartner, await create(q.tenant), await create(null, q.key)];
    for (let i = 0; i < 100; i++) {
      if (i < 5) await cli.run(`tenants create c${i}`);
      all.push(await create(`c${i % 5}`));
    }
    assert.equal((await cli.run("endpoints list --own")).out, "none\n");
    const own = await create(null), deleted = await create(q.tenant);
    await create(lone);
    assert.equal((await cli.run(`tenants delete ${lone} --yes`)).code, 0);
    assert.equal((await cli.run(`endpoints delete ${deleted}`)).code, 2);
    assert.equal((await cli.run(`endpoints delete ${deleted} --yes`, p.key)).code, 1);
    assert.deepEqual(await cli.json(`endpoints delete ${deleted} --yes`, q.tenantKey), {
      id: deleted,
      deleted: true,
    });

    assert.deepEqual(idsOf(await cli.json("endpoints list")), [...all, own].reverse());
    assert.deepEqual(idsOf(await cli.json("endpoints list", p.key)), [ofPartner, ofTenant]);
    assert.deepEqual(idsOf(await cli.json("endpoints list", p.tenantKey)), [ofTenant]);
    assert.deepEqual(idsOf(await cli.json("endpoints list --own")), [own]);
    assert.match(
      (await cli.run("endpoints list --limit 2")).out,
      /\(all customers\) .*\nwhk_\w+ +c4 +new/,
    );
  }),
);

Deno.test(
  "tenants create changes no existing tenant, and portal prints the link alone",
  withApi(async (api) => {
    const { platform, p } = await accounts(api);
    await using cli = terminalFor(api.fetch, platform);
    const first = await cli.json("tenants create a/b --name Acme", p.key);
    assert.deepEqual([first.external_id, first.name, first.partner_id, first.created], [
      "a/b",
      "Acme",
      p.id,
      true,
    ]);
    assert.deepEqual(await cli.json("tenants create a/b --name Other", p.key), { ...first, created: false });
    assert.match((await cli.run("tenants create x", p.tenantKey)).err, /platform or partner key/);
    const { out, err } = await cli.run("portal a/b", p.key);
    assert.match(out, /^http\S+\/console\/portal\?token=\S+\n$/);
    assert.match(err, /^Service: .*\nThe link works once.* manage/);
    const link = await cli.json(`portal ${p.tenant} --mode read --minutes 5 --actor ada`, p.tenantKey);
    assert.deepEqual([link.mode, Date.parse(link.expires_at) - api.now], ["read", 300_000]);
    assert.match((await cli.run("portal acem")).err, /did not exist, and was created/);
  }),
);

Deno.test(
  "status: each key gets the incidents of its dashboard",
  withApi(async (api) => {
    const { platform, p } = await accounts(api), { hooli } = await seedOutage(api.services);
    await using cli = terminalFor(api.fetch, platform);
    const { code, out } = await cli.run("status");
    assert.equal(code, 1);
    assert.match(out, /^✗ 5 incidents[^]*dead letter[^]*Ledger[^]*HTTP 500/);
    assert.match((await cli.run(`status --tenant ${hooli}`)).out, /^✗ 3 incidents/);
    for (const key of [p.key, p.tenantKey]) assert.equal((await cli.json("status", key)).state, "ok");
    const narrow = await cli.json("status", (await api.key({ permissions: ["webhooks:read"] })).secret);
    assert.deepEqual([narrow.incidents.length, narrow.complete], [4, false]);
  }),
);

Deno.test("status, --failing and doctor are not green while events fail, and resend delivers each event once", () =>
  world(async (w) => {
    const e = await stage(w);
    await using cli = terminalIn(w, e.site);
    const health = async (): Promise<unknown[]> => [
      (await cli.json("status")).state,
      (await cli.run("status")).code,
      (await cli.run("status --strict")).code,
      idsOf(await cli.json("endpoints list --failing")),
    ];
    await e.patch({ catch_up: false }); // only the command sends anything early
    const delivered = await e.send(1, 200);
    assert.deepEqual(await health(), ["ok", 0, 0, []]);
    const single = await e.send(1, 500);
    await w.advance(15_000);
    assert.deepEqual(await health(), ["warning", 0, 1, [e.id]]);
    e.fix();
    assert.match((await cli.run(`resend ${single}`)).out, /resending 1 event \(1 retrying\)/);
    assert.match((await cli.run(`resend ${delivered}`)).err, /every endpoint has received it/);
    assert.equal((await cli.json(`resend ${delivered} --endpoint ${e.id}`)).count, 1);
    sameEvents(await e.arrived(), single, delivered);

    const dead = await e.dead(2), since = new Date(w.now()).toISOString(), retrying = await e.send(6, 500);
    assert.deepEqual(await health(), ["incident", 1, 1, [e.id]]);
    assert.equal((await checkBacklog(w.store, await e.site.services.backlog.read()))[0]!.status, "warning");
    e.fix();
    assert.equal((await cli.json(`resend --endpoint ${e.id} --since ${since} --dry-run`)).count, 6);
    assert.deepEqual(await e.arrived(), []);
    assert.equal((await cli.json(`resend --endpoint ${e.id}`)).count, 8);
    sameEvents(await e.arrived(), dead, retrying);
    assert.deepEqual(await health(), ["ok", 0, 0, []]);

    await w.endpoint(e.tenant, "https://other.example.com/in");
    w.net.at("https://other.example.com/in", () => 500);
    await e.patch({ enabled: false });
    const partly = await cli.run(`resend ${await e.send(1, 200)}`);
    assert.ok(
      partly.code === 1 && /resending 1 event/.test(partly.out) && /disabled/.test(partly.out),
      partly.out,
    );
    for (const line of ["resend", `resend ${e.id}`, "resend x --tenant a"]) {
      assert.equal((await cli.run(line)).code, 2);
    }
  }));

Deno.test("doctor: many endpoints that passed are one line", () => {
  const broken = failed("endpoint", "refused", "Start it.");
  const [first, ...rest] = condensed([...Array(50).fill(ok("endpoint", "connects")), broken]);
  assert.deepEqual([first, rest.map(({ found }) => found.slice(0, 7))], [broken, ["50 URLs"]]);
});
