/** What people are told to do about a refused URL, and the development server's open door to this machine. */
import assert from "node:assert/strict";
import { permits } from "../../../../lib/http/guard/guarded_http.ts";
import { judgeUrl, type UrlRules } from "../../../../lib/http/ssrf/url.ts";
import { wayOut } from "../../../../lib/http/ssrf/way_out.ts";

const RULES: UrlRules = { apiHost: null, consoleHost: null, platformDomain: null, allowedTargets: new Set() };

function advice(url: string, env: UrlRules["env"]): string {
  const verdict = judgeUrl(url, RULES);
  assert.equal(verdict.ok, false, url);
  return verdict.ok ? "" : wayOut(url, verdict.rule, { ...RULES, env });
}

Deno.test("in development a refused URL names the setting that lets it in, with its value", () => {
  for (
    const [url, target] of [
      ["http://localhost:3000/hook", "localhost:3000"],
      ["http://127.0.0.1/hook", "127.0.0.1:80"],
      ["https://[::1]:9000/", "[::1]:9000"],
      ["https://receiver/hook", "receiver:443"],
      ["https://db.internal:22/", "db.internal:22"],
    ] as const
  ) {
    assert.equal(advice(url, "local"), `In development PM_ALLOWED_TARGETS=${target} lets it in.`);
    const allowed = judgeUrl(url, { ...RULES, allowedTargets: new Set([target]) });
    assert.equal(allowed.ok && allowed.allowed, true, "and the setting does");
  }
  assert.equal(advice("http://u:p@localhost:3000/", "local"), "", "no setting lets this in");
});

Deno.test("in production a refused URL says what goes without a setting", () => {
  for (const url of ["http://localhost:3000/hook", "https://127.0.0.1/", "https://receiver/hook"]) {
    assert.match(advice(url, "production"), /^Deliveries need a public URL\..* `pylota listen`\.$/);
    assert.equal(advice(url, undefined), advice(url, "production"));
  }
  assert.equal(advice("http://hooks.example.com/", "production"), "", "https is all it needs");
});

Deno.test("in production a platform key hears of the setting for private networks", () => {
  const rules = { ...RULES, env: "production", apiHost: "api.pylota.internal" } as const;
  const hears = (url: string, rule: string, trusted: boolean) =>
    wayOut(url, rule, rules, trusted).includes("`. PM_ALLOWED_NETWORKS lets private networks in.");
  assert.ok(hears("https://orders.internal/", "refused_name", true));
  assert.ok(hears("https://orders.example.com/", "private_address", true));
  assert.ok(!hears("https://orders.internal/", "refused_name", false), "nobody else does");
  assert.ok(!hears("https://api.pylota.internal/", "refused_name", true), "nothing lets our own host in");
});

Deno.test("the development server lets in every port of this machine, and nothing else", () => {
  const rules = { ...RULES, allowLoopback: true };
  const may = permits(rules);
  for (const url of ["http://localhost:3000/hook", "http://127.0.0.1:9/", "http://[::1]:65535/x"]) {
    const verdict = judgeUrl(url, rules);
    assert.equal(verdict.ok && verdict.allowed, true, url);
    assert.ok(may(new URL(url), "127.0.0.1"), url);
    assert.equal(judgeUrl(url, RULES).ok, false, url);
  }
  for (
    const [url, address] of [
      ["http://10.0.0.1:3000/", "10.0.0.1"],
      ["http://169.254.169.254/", "169.254.169.254"],
      ["http://localhost.example.com/", "127.0.0.1"],
      ["http://127.0.0.2/", "127.0.0.2"],
      ["http://u:p@localhost:3000/", "127.0.0.1"],
    ] as const
  ) {
    assert.equal(judgeUrl(url, rules).ok, false, url);
    if (!url.includes("@")) assert.equal(may(new URL(url), address), false, url);
  }
});
