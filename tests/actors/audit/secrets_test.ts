/** No secret, token or credential in a URL appears in an audit row. */
import assert from "node:assert/strict";
import { changesOf } from "../../../actors/audit/changes.ts";
import { maskText, maskUrl } from "../../../actors/audit/mask.ts";
import type { Json } from "../../routes/api/support.ts";
import { signedIn } from "../../routes/console/support.ts";
import { issue } from "../../lib/http/mutual_tls/certificates.ts";
import { seeded } from "../../support/manual_time.ts";
import { OAUTH, save, storedAudit, withScene } from "./support.ts";

Deno.test("a URL keeps its host and its words, alone and in a text", () => {
  for (
    const [url, masked = url] of [
      ["https://example.com:8443/api/v2/orderPaid/web-hook.php"],
      ["https://[2001:db8::1]/oauth2/token"],
      ["https://a:p@ss@example.com/in?k=v&bare&YWJj==#f", "https://***@example.com/in?k=***&***&***#***"],
      ["https://ana:12/ss@example.com/", "https://***"],
      ["https://example.com/services/T01/B02/word", "https://example.com/services/***"],
      ["https://example.com/api/webhooks/123456789/word", "https://example.com/api/webhooks/***"],
      ["https://example.com/in/8fK2xQ9z/ab/orders/v1", "https://example.com/in/***/orders/v1"],
      ["https://example.com/in/correct-horse-staple", "https://example.com/in/***"],
      ["https://example.com/token/banana", "https://example.com/***"],
      ["https://example.com/in/qzxkvbtwe", "https://example.com/in/***"],
      ["https://example.com/in;session=word", "https://example.com/***"],
      ["https://hooks.zapier.com/hooks/catch/12/banana/", "https://hooks.zapier.com/***"],
      ["https://eo1a2b3c4d5e6f7.m.example.net/", "https://***.m.example.net/"],
      ["https://3f2504e0-4f89-11d3-9a0c-0305e82c3301.example.net/", "https://***.example.net/"],
      ["postgres://ana:pw@db/app", "postgres://***@db/app"],
      ["example.com/in?k=v", "example.com/in?k=***"],
      ["ana:pw@example.com", "***@example.com"],
      ["https%3A%2F%2Fexample.com%3Fk%3Dv", "***"],
    ] as [string, string?][]
  ) {
    assert.deepEqual([maskUrl(url), maskText(`See (${url}).`)], [masked, `See (${masked}).`]);
  }
  for (const text of ["ana@example.com", "order.paid", "orders/create", "webhooks:read", "api_key.created"]) {
    assert.equal(maskText(text), text);
  }
});

Deno.test("a name in a path is kept, also with a typing error", () => {
  for (
    const name
      of "tallyport talyport Salesforce quickbooks woocommerce pagerduty rechnungen integratoins north-star ledgerly-invoice-webhooks-v2"
        .split(" ")
  ) {
    const url = `https://example.com/integrations/${name}/v1`;
    assert.equal(maskUrl(url), url);
  }
});

Deno.test("a random token is hidden in a path, but for a few short ones that read as a name", () => {
  const random = seeded(1),
    letters = "abcdefghijklmnopqrstuvwxyz",
    base64 = `${letters}${letters.toUpperCase()}0123456789-_`;
  const cases: [alphabet: string, length: number, mayShow: number][] = [
    ["0123456789abcdef", 8, 0],
    [base64, 8, 2],
    [base64, 12, 0],
    [letters, 8, 140],
    [letters, 12, 10],
    [letters, 16, 0],
  ];
  for (const [alphabet, length, mayShow] of cases) {
    const tokens = Array.from(
      { length: 2_000 },
      () => Array.from({ length }, () => alphabet[Math.floor(random() * alphabet.length)]).join(""),
    );
    const shown = tokens.filter((token) =>
      maskUrl(`https://example.com/acme-webhooks/${token}`) !== "https://example.com/acme-webhooks/***"
    );
    assert.ok(shown.length <= mayShow, shown.join());
  }
});

const CANARY = "Cnry7Q";

Deno.test("a labelled secret is hidden, however its label is written", () => {
  for (
    const name of "basic_auth basicAuth db_pass api_key_prod apiKey2 AWS_SECRET_ACCESS_KEY X-Hmac Cookie"
      .split(" ")
  ) {
    for (const form of ["N=V", "N = V", "N:V", "{'N': 'a V'}", '"N":"V"', "note: N: Basic V", "a=b;N=x&V"]) {
      const description = `${form.replace("N", name).replace("V", CANARY)} end`;
      const changes = changesOf(null, { description, metadata: { [name]: CANARY } }, [
        "description",
        "metadata.*",
      ]);
      assert.ok(
        !JSON.stringify(changes).includes(CANARY) && String(changes[0]!.new).endsWith(" end"),
        description,
      );
    }
  }
  assert.equal(maskText("keys:manage Author: Ana"), "keys:manage Author: Ana");
});

Deno.test(
  "a canary in every secret, by every way in, is in no stored row, response, export or page",
  withScene(async (s) => {
    let count = 0;
    const secret = (): string => `${CANARY}${count++}`,
      signing = (): string => `whsec_${secret().padEnd(32, "A")}`;
    const url = (user = ""): string =>
      `https://${user}hooks.example.com/in/${secret()}?key=${secret()}&${secret()}`;
    const withUser = (): string => url(`${secret()}:${secret()}@`),
      text = (): string => `At ${withUser()}#${secret()}`;
    const metadata = (): Json => ({ link: text(), api_key: secret(), [url()]: signing() });
    const code = (): string => `export default () => ({ body: "${secret()}" })`;
    const { cert, key: client_key } = issue("client"), tenant = `/v1/tenants/${s.tenant}`;
    const settings: (() => Json)[] = [
      () => ({ url: withUser() }),
      () => ({
        url: url(),
        description: text(),
        metadata: metadata(),
        filter: { "data.url": url(), "data.token": secret() },
      }),
      () => ({ url: url(), headers: { "x-a": secret() }, auth: { type: "bearer", token: secret() } }),
      () => ({
        url: url(),
        auth: {
          ...OAUTH,
          token_url: url(),
          audience: url(),
          client_secret: secret(),
          extra_params: { a: secret(), resource: url() },
        },
      }),
      () => ({ url: url(), tls: { client_certificate: cert, client_key } }),
      () => ({
        url: url(),
        legacy_signature: { header: "x-sig", value: "{hex}", signs: `${secret()}{body}`, secret: secret() },
      }),
      () => ({ url: `https://hooks.slack.com/services/T01/B02/${secret()}` }),
      () => ({ url: `https://discord.com/api/webhooks/1/${secret()}?wait=true` }),
      () => ({
        destination: {
          kind: "s3",
          bucket: "events",
          region: "eu-west-1",
          access_key_id: secret(),
          secret_access_key: secret(),
          session_token: secret(),
        },
      }),
    ];
    for (const setting of settings) {
      const { id } = await s.ok("POST", `${tenant}/webhooks`, {
        ...setting(),
        events: ["*"],
        secret: signing(),
        transformation: { code: code() },
      });
      await s.ok("PATCH", `/v1/webhooks/${id}`, setting());
      await s.ok("DELETE", `/v1/webhooks/${id}`);
    }
    await s.ok("PUT", `${s.hook}/transformation`, { code: code() });
    await s.ok("POST", `${s.hook}/rotate-secret`, { secret: signing() });
    await s.ok("PATCH", tenant, { metadata: metadata() });
    await s.ok("PUT", "/v1/event-types/a.b", {
      description: text(),
      schema: { title: secret() },
      example: secret(),
    });
    await s.ok("PUT", "/v1/branding", { name: "Acme", back_url: url(), support: url() });
    const key = await s.ok("POST", "/v1/keys", {
      name: url(),
      level: "platform",
      permissions: ["webhooks:manage"],
    });
    await s.ok("PATCH", s.hook, { headers: { "x-b": secret() } }, key.secret);

    const { token } = await s.ok("POST", `/api/v1/auth/app-portal-access/${s.tenant}`, {
      sessionId: secret().padStart(32, "s"),
    });
    const svix = `/api/v1/app/${s.tenant}/endpoint`;
    const { id } = await s.ok(
      "POST",
      svix,
      { url: withUser(), secret: signing(), metadata: metadata() },
      token,
    );
    await s.ok("PUT", `${svix}/${id}/headers`, { headers: { "x-c": secret() } }, token);
    await s.ok("POST", `${svix}/${id}/secret/rotate`, { key: signing() }, token);

    const admin = await signedIn(s.api, s.w.platform), customer = await s.portal({ name: url() });
    await s.ok("PATCH", s.hook, { auth: OAUTH });
    for (const visitor of [admin, customer]) {
      await save(visitor, `${s.page}/settings`, { url: url(), description: text() });
      await save(visitor, `${s.page}/settings/authentication`, { client_secret: secret() });
      assert.deepEqual(Object.keys(await s.last()), ["auth.client_secret"]);
    }

    const table = async (got: Promise<{ text: string }>): Promise<string> =>
      /<table.*<\/table>/s.exec((await got).text)![0];
    const places = {
      store: await storedAudit(s.api.kv),
      list: JSON.stringify(await s.log("limit=100")),
      csv: (await admin.get("/console/platform/audit/export?format=csv")).text,
      jsonl: (await admin.get("/console/platform/audit/export?format=jsonl")).text,
      page: await table(admin.get("/console/platform/audit")),
      history: await table(customer.get(`${s.page}/history`)),
    };
    for (const [place, found] of Object.entries(places)) {
      assert.ok(found.includes("hooks.example.com/in/***"), place);
      for (
        const hidden of [CANARY, CANARY.toLowerCase(), client_key.split("\n")[1]!, key.secret, token, "pm1."]
      ) {
        const at = found.indexOf(hidden);
        assert.equal(at, -1, `${place}: ${found.slice(at - 150, at + 30)}`);
      }
    }
  }),
);
