/** A scope that is wider than one tenant is always named. */
import assert from "node:assert/strict";
import { type Api, URL_OK, withApi } from "../../routes/api/support.ts";
import { type Terminal, terminalFor } from "./daily/support.ts";

const CREATE = `endpoints create --url ${URL_OK}`;

const withTerminal = (body: (api: Api, cli: Terminal, key: string) => Promise<void>): () => Promise<void> =>
  withApi(async (api) => {
    const { secret } = await api.key();
    await using cli = terminalFor((request) => api.fetch(request), secret);
    await body(api, cli, secret);
  });

Deno.test(
  "endpoints create: a key that reaches several tenants must name whose events the endpoint gets",
  withTerminal(async (api, cli, platform) => {
    const partnerNamed = async (name: string): Promise<string> =>
      (await api.call("POST", "/v1/partners", { key: platform, body: { name } })).body.id;
    const own = await partnerNamed("Own"), other = await partnerNamed("Other");
    const partner = (await api.key({ level: "partner", partner_id: own })).secret;
    const tenant_id = await api.tenant(platform, "acme");
    const tenant = (await api.key({ level: "tenant", tenant_id, permissions: ["webhooks:manage"] })).secret;
    const cases: [key: string, options: string, outcome: string][] = [
      [platform, "", "scope_needed"],
      [partner, "", "scope_needed"],
      [platform, ` --tenant ${tenant_id} --all-tenants`, "command_line"],
      [platform, " --source stripe --all-tenants", "command_line"],
      [platform, ` --partner ${own}`, "scope_denied"],
      [partner, ` --partner ${other}`, "scope_denied"],
      [tenant, " --all-tenants", "scope_denied"],
      [tenant, "", "tenant"],
      [platform, ` --tenant ${tenant_id}`, "tenant"],
      [partner, ` --partner ${own}`, "partner"],
      [partner, " --all-tenants", "partner"],
      [platform, " --all-tenants", "platform"],
    ];
    for (const [key, options, outcome] of cases) {
      const { error, scope } = await cli.json(CREATE + options, key);
      assert.equal(error?.code ?? scope, outcome, options);
    }
    assert.equal((await cli.json("endpoints list")).data.length, 5);
  }),
);

Deno.test(
  "endpoints: a name without --tenant changes your endpoint for all tenants only with --all-tenants",
  withTerminal(async (_, cli) => {
    await cli.json(`${CREATE} --tenant acme --external-id billing`);
    const { id } = await cli.json(`${CREATE} --all-tenants --external-id billing`);
    const lines = [
      "endpoints delete billing --yes",
      "endpoints update billing --url https://other.example.com/in",
      "endpoints rotate billing",
      "endpoints secret billing",
      "endpoints replay billing --since 1h",
      "resend --endpoint billing",
      "cancel --endpoint billing --yes",
      "alerts add ops@example.com --endpoint billing",
    ];
    for (const text of lines) assert.match((await cli.json(text)).error.message, /for all tenants/, text);
    assert.equal((await cli.json("endpoints show billing")).url, URL_OK);
    assert.equal((await cli.json("endpoints delete billing --all-tenants --yes")).id, id);
  }),
);
