/** What the command `pylota` makes of what was typed, and of what it shows. */
import assert from "node:assert/strict";
import { Mistake, serviceOf, targetOf } from "../../../clients/cli/settings.js";
import { block, laidOut, onOneLine } from "../../../clients/cli/text.js";

Deno.test("cli: a target is a port, a host with one, or a URL", () => {
  for (
    const [typed, url] of [
      ["3000", "http://localhost:3000/"],
      ["3000/hook", "http://localhost:3000/hook"],
      ["localhost:3000/hook", "http://localhost:3000/hook"],
      ["127.0.0.1:3000", "http://127.0.0.1:3000/"],
      ["http://127.0.0.1:3000/hook?x=1", "http://127.0.0.1:3000/hook?x=1"],
      ["https://app.test/hook", "https://app.test/hook"],
    ]
  ) assert.equal(targetOf(typed!).href, url);
  for (const typed of ["", "99999", "http://", "u:p@localhost:1"]) {
    assert.throws(() => targetOf(typed), Mistake, typed);
  }
});

Deno.test("cli: the service is the one that was named, else the one that served the command", () => {
  const key = "pmk_test_x",
    npx = { npm_config_package: "https://hooks.example.com/pylota-cli-1.2.3.tgz", PYLOTA_KEY: key };
  assert.deepEqual(serviceOf({}, npx), {
    url: "https://hooks.example.com",
    credential: key,
    tenant: undefined,
  });
  assert.equal(serviceOf({ url: "http://localhost:8000/" }, npx).url, "http://localhost:8000");
  assert.equal(
    serviceOf({ token: "pml_x" }, npx).credential,
    "pml_x",
    "what was typed comes before the environment",
  );
  for (const route of ["/v1", "/v1/listen", "/console/platform", "/docs", "/api/v1/", "/cli.tgz"]) {
    assert.equal(serviceOf({ url: `https://example.com${route}` }, npx).url, "https://example.com", route);
  }
  for (const end of ["", "/", "/v1", "/pylota-cli-1.2.3.tgz"]) {
    const base = "https://example.com:8443/api/hooks";
    assert.equal(serviceOf({ key }, { npm_config_package: base + end }).url, base, end);
  }
  assert.throws(() => serviceOf({ key }, {}), /service's URL/);
  assert.throws(() => serviceOf({}, {}), /--key/);
});

Deno.test("cli: JSON is laid out with every value as it was written, and control characters are visible", () => {
  const text = '{"a":42.50,"b":[],"c":[1,{"d":"x, \\"y\\":{"}],"e":{},"f":12345678901234567890}';
  const shown = laidOut(text);
  assert.deepEqual(JSON.parse(shown), JSON.parse(text));
  assert.equal(shown.replace(/\n */g, "").replace(/": /g, '":'), text);
  assert.ok(shown.startsWith('{\n  "a": 42.50,\n  "b": [],\n  "c": [\n    1,\n    {\n'), shown);
  assert.equal(laidOut("not JSON {"), "not JSON {");
  assert.equal(onOneLine("a\nb\u001b[2J\u202e"), "a\\u000ab\\u001b[2J\\u202e");
  assert.match(block("x\n".repeat(100)), /… 40 more lines$/);
});

Deno.test("pylota: a variable or an option that is unusable or loses is named", () => {
  const PYLOTA_URL = "https://a.example.com", env = { PYLOTA_URL, PYLOTA_KEY: "key\r", PYLOTA_TOKEN: "" };
  assert.equal(serviceOf({}, env, assert.fail).credential, "key");
  const cases: [object, object, RegExp][] = [
    [{}, { PYLOTA_URL: "https://${HOST}" }, /PYLOTA_URL has a variable that was not expanded/],
    [{}, { PYLOTA_URL: `"${PYLOTA_URL}"` }, /PYLOTA_URL must be the service's URL/],
    [{}, { PYLOTA_KEY: "“key”" }, /PYLOTA_KEY contains invalid characters/],
    [{}, { PYLOTA_TOKEN: "t" }, /PYLOTA_KEY has no effect/],
    [{ key: "k", token: "t" }, {}, /--key or --token, not both/],
    [{ url: "https://u:p@a.example.com" }, {}, /password in --url are not sent/],
    [{}, { npm_config_package: "https://b.example.com/cli.tgz" }, /is from https:..b.* names https:..a/],
    [{ url: "https://b.example.com" }, {}, /PYLOTA_KEY belongs to https:..a.* --url names https:..b/],
  ];
  for (const [options, more, words] of cases) {
    assert.throws(() => serviceOf(options, { ...env, ...more }, assert.fail), words);
  }
});
