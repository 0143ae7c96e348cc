/** The dialogs that set up a source. */
import assert from "node:assert/strict";
import { type Api, URL_OK, withApi, world } from "../../api/support.ts";
import { errorAt, fill, submit } from "../management/support.ts";
import { signedIn } from "../support.ts";

const NEW = "/console/platform/sources/new";

async function scene(api: Api) {
  const { platform: key, p } = await world(api), visitor = await signedIn(api, key);
  const newest = async () => (await api.call("GET", "/v1/sources", { key })).body.data[0];
  return { p, visitor, newest };
}

Deno.test(
  "source dialogs: a provider alone creates a source, in the team's own tenant or that of the page",
  withApi(async (api) => {
    const { p, visitor, newest } = await scene(api), { text } = await visitor.get(NEW);
    assert.doesNotMatch(text, /name="tenant_id"/);
    const options = /<select id="provider"[^]*?<\/select>/.exec(text)![0];
    const titles = Array.from(options.matchAll(/value="\w+"[^>]*>([^<]+)/g), ([, title]) => title!);
    assert.equal(titles.pop(), "Custom");
    assert.deepEqual(titles, titles.toSorted((a, b) => a.localeCompare(b, "en")));

    for (const provider of ["stripe", "github"]) {
      assert.equal((await fill(visitor, NEW, { provider, url: URL_OK })).status, 303);
      const { name, tenant_external_id } = await newest();
      assert.deepEqual([name, tenant_external_id], [provider, "pylota:sources"]);
    }
    await fill(visitor, `/console/${p.tenant}/sources/new`, { provider: "stripe" });
    assert.equal((await newest()).tenant_id, p.tenant);
  }),
);

Deno.test(
  "source dialogs: a warning is shown after the save, without the secret, and with a link onward",
  withApi(async (api) => {
    const { visitor, newest } = await scene(api);
    const custom = { provider: "custom", name: "acme", header: "X-Sig", value: "t={timestamp},v1={hex}" };
    const created = await fill(visitor, NEW, { ...custom, secrets_0: "hunter2" });
    const path = `/console/sources/${(await newest()).id}`;
    assert.match(created.text, /Signed text: lacks \{timestamp\}/);
    const quoted = await fill(visitor, `${path}/secrets`, { secrets_0: "one", secrets_1: "'hunter2'" });
    assert.equal(quoted.status, 400);
    assert.match(quoted.text, /is in quotes/);
    const changed = await fill(visitor, `${path}/secrets`, {
      secrets_0: "one",
      secrets_1: "literal:'hunter2'",
    });
    for (const { status, text } of [created, changed]) {
      assert.equal(status, 200);
      assert.match(text, RegExp(`href="${path}(\\?saved)?"[^>]*>Continue`));
      assert.doesNotMatch(text, /hunter2/);
    }
    assert.equal((await newest()).secret_count, 2);
  }),
);

Deno.test(
  "source dialogs: the headers to forward are shown, replaced and removed",
  withApi(async (api) => {
    const { visitor, newest } = await scene(api);
    const { location } = await fill(visitor, NEW, { provider: "github", forward_headers: "X-A,X-Acme-*" });
    const path = `${location}/headers`;
    assert.match((await visitor.get(path)).text, /value="X-A, X-Acme-\*"/);
    const refused = await fill(visitor, path, { forward_headers: "X-B, X-Api-Key" });
    assert.match(errorAt(refused, "forward_headers"), /X-Api-Key holds a credential/);
    await submit(visitor, refused, { forward_headers: "X-B" });
    assert.deepEqual((await newest()).forward_headers, ["X-B"]);
    await fill(visitor, path, { forward_headers: "" });
    assert.deepEqual((await newest()).forward_headers, []);
  }),
);

Deno.test(
  "source dialogs: Notion's token is filled in as the first secret, but never in place of one, nor is Meta's",
  withApi(async (api) => {
    const { visitor, newest } = await scene(api);
    const path = `${(await fill(visitor, NEW, { provider: "notion" })).location}/secrets`;
    async function offer(verification_token: string): Promise<void> {
      api.now += 60_000;
      const request = { method: "POST", body: JSON.stringify({ verification_token }) };
      const url = new URL((await newest()).url, "http://localhost");
      assert.equal((await api.fetch(new Request(url, request))).status, 200);
    }
    await offer("secret_first");
    assert.equal((await fill(visitor, path)).status, 303);
    assert.deepEqual([(await newest()).secret_count, (await newest()).handshake_token], [1, undefined]);
    await offer("secret_second");
    assert.match((await visitor.get(path)).text, /id="offered-secret">secret_second/);
    assert.equal(errorAt(await fill(visitor, path), "secrets_0"), "is required");

    const meta = (await fill(visitor, NEW, { provider: "meta" })).location;
    assert.ok(!(await visitor.get(`${meta}/secrets`)).text.includes((await newest()).handshake_token));
  }),
);

Deno.test(
  "source dialogs: the refusal of a private handler names the setting that admits it",
  withApi(async (api) => {
    api.dns.set("app", { a: ["10.0.0.7"], aaaa: [] });
    const { visitor } = await scene(api),
      refused = await fill(visitor, NEW, { provider: "github", url: "http://app:3000/in" });
    assert.match(errorAt(refused, "url"), /open pylota:sources under Tenants, and allow Internal receivers/);
    const key = (await api.key()).secret, body = { policy: { internal_targets: true } };
    await api.call("PATCH", "/v1/tenants/pylota:sources", { key, body });
    assert.equal((await submit(visitor, refused)).status, 303);
  }, { internalTargets: "app:3000" }),
);
