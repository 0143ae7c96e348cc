/** The chat services' URLs: which are recognised, what is shown of them, and what Discord needs. */
import assert from "node:assert/strict";
import {
  discordUrl,
  discordUserAgent,
  standardRetryAfter,
} from "../../../../lib/destinations/discord/api.ts";
import { maskedUrl } from "../../../../lib/destinations/chat/masking.ts";
import { responding, URLS } from "./support.ts";

Deno.test("chat: a service's URL is masked, also behind a proxy, and no other is", () => {
  const table: [url: string, shown: string | null][] = [
    [URLS.slack, "https://hooks.slack.com/services/T00000001/B00000002/***"],
    ["https://HOOKS.slack.com:443/triggers/T1/2/abc", "https://hooks.slack.com/***"],
    [URLS.slack.replace("hooks.slack.com", "p.example.com/s"), "https://p.example.com/***"],
    [URLS.teams, "https://a1.b2.environment.api.powerplatform.com/***"],
    ["https://p.westus.logic.azure.com:443/workflows/1?sig=a", "https://p.westus.logic.azure.com/***"],
    [
      "https://acme.webhook.office.com/webhookb2/a@b/IncomingWebhook/c",
      "https://acme.webhook.office.com/***",
    ],
    [
      "https://canary.discordapp.com/api/v9/webhooks/1/a?x=1",
      "https://canary.discordapp.com/api/v9/webhooks/1/***",
    ],
    [
      URLS.discord.replace("discord.com", "p.example.com"),
      "https://p.example.com/api/webhooks/123456789012345678/***",
    ],
    ["https://shop.example.com/api/webhooks/1/orders", null],
    ["https://hooks.slack.com.example.com/services/a", null],
  ];
  for (const [url, shown] of table) {
    assert.equal(maskedUrl({ url }), shown ?? url);
    assert.equal(maskedUrl({ url: shown ?? url }), shown ?? url, "masking twice changes nothing");
  }
});

Deno.test("chat: Discord's URL gets a version and wait=true, and keeps its thread", () => {
  const v10 = "https://discord.com/api/v10/webhooks/1/a";
  const table: [copied: string, used: string][] = [
    ["https://discord.com/api/webhooks/1/a", `${v10}?wait=true`],
    ["https://discordapp.com/api/v6/webhooks/1/a/", `${v10}?wait=true`],
    ["https://ptb.discord.com/api/webhooks/1/a/slack?thread_id=2", `${v10}?thread_id=2&wait=true`],
    ["https://canary.discord.com/api/webhooks/1/a/github?wait=false&x=%20", `${v10}?x=%20&wait=true`],
    ["http://127.0.0.1:9/d/api/webhooks/1/a", "http://127.0.0.1:9/d/api/v10/webhooks/1/a?wait=true"],
    ["https://discord.com/api/webhooks/1/a#b", "https://discord.com/api/webhooks/1/a#b"],
  ];
  for (const [copied, used] of table) assert.deepEqual([discordUrl(copied), discordUrl(used)], [used, used]);
  assert.match(
    discordUserAgent("A/1 (+https://a.example)"),
    /^DiscordBot \(https:\/\/a\.example, [\d.]+\) A\/1 /,
  );
});

Deno.test("chat: Retry-After counts milliseconds only where the response shows it", () => {
  const old = "/api/webhooks/1/a", v10 = "/api/v10/webhooks/1/a";
  const json = (after: number) => `{"global": false, "retry_after": ${after}}`;
  const table: [path: string, header: string, reset: string, body: string, seconds: string, why: string][] = [
    [old, "1800", "2", json(1800), "2", "the copied URL"],
    ["/in", "1800", "2", json(1800), "2", "through a proxy"],
    [v10, "1800", "2", json(1800), "2", "through a proxy that drops the version"],
    [old, "43323", "2", json(43323), "44", "the channel's limit outlasts the webhook's"],
    [old, "400", "", json(400), "1", "a global limit"],
    [URLS.discord, "43323", "", "", "44", "the body did not arrive"],
    [old, "60", "", "", "60", "another receiver with such a path"],
    [old, "2", "2", json(1800), "2", "only the body is in milliseconds"],
    [old, "60", "60", json(60), "60", "all three agree on seconds"],
    [old, "2285", "", "error code: 1015", "2285", "the firewall's ban"],
    [v10, "1337", "1.5", json(1336.57), "1337", "a shared limit"],
    [v10, "44", "1", json(44), "44", "a whole number by chance"],
    ["/in", "1800", "", json(1800), "1800", "another receiver with such a body"],
    ["/in", "1800", "2", "", "1800", "another receiver with such a header"],
  ];
  for (const [path, header, reset, body, seconds, why] of table) {
    const response = responding(429, body, { "retry-after": header, "x-ratelimit-reset-after": reset });
    assert.equal(standardRetryAfter(response, new URL(path, "https://example.com")), seconds, why);
  }
});
