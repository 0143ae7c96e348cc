/** The commands that involve another system: a provider, a mail server, Svix, a laptop or PostgreSQL. */
import { createHmac } from "node:crypto";
import { startSmtp } from "../../../../actors/alerts/smtp_server.ts";
import { MockSvix, TOKEN } from "../../../../cli/import/mock_svix.ts";
import { SECRET } from "../run/receiver.ts";
import type { Session } from "../run/session.ts";
import { outboxCommands } from "./outbox.ts";

export async function integrationCommands(s: Session): Promise<void> {
  await using smtp = await startSmtp();
  await s.serve({ PM_SMTP_URL: smtp.url, PM_SVIX_API: "on" });
  await s.api("PUT", "/v1/event-types/order.paid", {});
  for (const scene of [listen, alerts, svix, sources, outboxCommands]) {
    s.scene = scene.name;
    await s.api("PUT", `/v1/tenants/${scene.name}`, { name: scene.name });
    await scene(s);
  }
}

async function listen(s: Session): Promise<void> {
  const listener = s.start("listen $RECEIVER/laptop --tenant listen --events order.paid --count 1");
  await listener.process.says(/whsec_/);
  await s.api("POST", "/v1/events", { tenant: "listen", type: "order.paid", data: { total: 1 } });
  await listener.end();
  await s.requests("/laptop", 1);
}

async function alerts(s: Session): Promise<void> {
  await s.run("alerts add ops@example.com --tenant alerts");
  await s.run("alerts list --tenant alerts");
  await s.run("alerts resend ops@example.com --tenant alerts");
  await s.run("alerts remove ops@example.com --tenant alerts");
}

async function svix(s: Session): Promise<void> {
  await using svix = new MockSvix();
  svix.type("invoice.sent");
  svix.endpoint(svix.app("imported"), { url: `${s.env.RECEIVER}/imported` }, { secret: SECRET });
  s.set({ SVIX: svix.url, PYLOTA_SVIX_TOKEN: TOKEN });
  await s.run("import svix --url $SVIX --token-env PYLOTA_SVIX_TOKEN");
}

async function sources(s: Session): Promise<void> {
  const created = await s.run("sources create shopify --tenant sources --url $RECEIVER/shop --secret hush", {
    saves: { SOURCE_URL: /http:[^\s"]+\/in\/\w+/ },
  });
  if (created.failed) return;
  await s.run("sources list");
  await s.run("sources show shopify --tenant sources");
  const deliveries = [["a", "1"], ["a", "1"], ["b", "1"], ["c", "2"]] as const, responses = [];
  let accepted = 0;
  for (const [webhookId, eventId] of deliveries) {
    const body = JSON.stringify({ title: webhookId });
    const response = await fetch(s.env.SOURCE_URL!, {
      method: "POST",
      body,
      headers: {
        "Content-Type": "application/json",
        "User-Agent": "Shopify-Captain-Hook",
        "X-Shopify-Topic": "products/update",
        "X-Shopify-Event-Id": eventId,
        "X-Shopify-Webhook-Id": webhookId,
        "X-Shopify-Hmac-Sha256": createHmac("sha256", "hush").update(body).digest("base64"),
      },
    });
    const result = await response.json();
    if (!result.duplicate) accepted++;
    responses.push({ status: response.status, ...result });
  }
  s.record(`Shopify's requests${s.mode.json ? " after --json" : ""}`, { failed: false, result: responses });
  await s.requests("/shop", accepted);
  await s.run("sources create spare --provider github --tenant sources --secret hush");
  await s.run("sources update spare --tenant sources --secret louder");
  await s.run("sources rotate-url spare --tenant sources --overlap-hours 1");
  await s.run("sources delete spare --tenant sources --yes");
}
