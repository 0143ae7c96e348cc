/** What `PM_PUBLIC_URL` accepts, and how it combines with the host names. */
import assert from "node:assert/strict";
import { isOurs } from "../../../../lib/http/ssrf/url.ts";
import { apiUrlOf, consoleUrlOf } from "../../../../lib/settings/public_url.ts";
import { allRoutes, dialectRoutes } from "../../../../routes/all.ts";
import { parseConfig } from "../../../support/settings.ts";
import type { Env } from "../../../e2e/process/support/process.ts";
import { SECRETS } from "../../../e2e/process/support/remote_place.ts";
import { BASE, startSite } from "./support.ts";

const parse = (url: string, more: Env = {}) =>
  parseConfig({ ...SECRETS, PM_ENV: "production", PM_SVIX_API: "on", PM_PUBLIC_URL: url, ...more });

Deno.test("public URL: it is normalized, and only a console host of its own overrides it", () => {
  const table: [given: string, more: Env, api: string, console?: string][] = [
    [`${BASE}/\r`, {}, BASE],
    ["HTTPS://Example.com:443/", {}, "https://example.com"],
    ["https://bücher.example/api/Hooks", {}, "https://xn--bcher-kva.example/api/Hooks"],
    ["http://[::1]:8080/docs-hooks", {}, "http://[::1]:8080/docs-hooks"],
    ["https://example.com/api", { PM_SVIX_API: "off" }, "https://example.com/api"],
    [BASE, { PM_API_HOST: "api.example.com", PM_CONSOLE_HOST: "example.com" }, BASE],
    [BASE, { PM_CONSOLE_HOST: "portal.example.com" }, BASE, "https://portal.example.com/hooks"],
  ];
  for (const [given, more, api, console = api] of table) {
    const config = parse(given, more);
    assert.deepEqual([apiUrlOf(config, 1), consoleUrlOf(config, 1)], [api, console]);
  }
});

Deno.test("public URL: its host sends the e-mails, and is refused as a target beside PM_API_HOST", () => {
  assert.equal(
    parse(BASE, { PM_SMTP_URL: "smtp://mail.example.com" }).smtp!.from.address,
    "webhooks@example.com",
  );
  const config = parse(BASE, { PM_API_HOST: "api.example.com" });
  const hosts = ["example.com", "api.example.com", "shop.example.com"];
  assert.deepEqual(hosts.map((host) => isOurs(host, config)), [true, true, false]);
});

Deno.test("public URL: a value that cannot work stops the start, and is not repeated", () => {
  const table: [says: RegExp, ...given: string[]][] = [
    [
      /one URL/,
      "example.com/hooks",
      "/hooks",
      "ftp://example.com",
      "https://example.com:99999",
      "https://$HOST",
    ],
    [/no login, query/, "https://me:hunter2@example.com", `${BASE}?`, `${BASE}#top`],
    [/ASCII/, `${BASE}//a`, `${BASE}/../a`, `${BASE}/a b`, `${BASE};a`, `${BASE}/%2f`, `${BASE},${BASE}`],
    [/end in \/v1/, `${BASE}/v1/`],
    [/in production/, "http://example.com"],
  ];
  for (const [says, ...given] of table) {
    for (const url of given) {
      assert.throws(
        () => parse(url),
        ({ message }: Error) => says.test(message) && !/hunter2/.test(message),
        url,
      );
    }
  }
});

Deno.test("public URL: no route's first segment can be the base path", async () => {
  await using site = await startSite();
  const segments = allRoutes(site.service.services.config, await dialectRoutes(site.service.services.config))
    .map(({ path }) => path.split("/")[1]);
  for (const segment of new Set([...segments, "console"])) {
    assert.throws(
      () => parse(`https://example.com/${segment}`),
      /PM_PUBLIC_URL must not have a path/,
      segment,
    );
  }
});
