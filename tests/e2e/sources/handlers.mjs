/**
 * A team's application on Node, with handlers as each provider's documentation teaches them. It calls no provider.
 * It prints a JSON line for each webhook request. Under `/test/` the test signs input and moves the clock.
 */
import { Buffer } from "node:buffer";
import process from "node:process";
import { createNodeMiddleware, Webhooks } from "@octokit/webhooks";
import { sign, verify } from "@octokit/webhooks-methods";
import "@shopify/shopify-api/adapters/node";
import { ApiVersion, shopifyApi } from "@shopify/shopify-api";
import { getHmac } from "@shopify/shopify-api/test-helpers";
import { App, HTTPReceiver } from "@slack/bolt";
import express from "express";
import { Webhook as Standard } from "standardwebhooks";
import Stripe from "stripe";
import { Webhook as Svix } from "svix";

const { SECRET, SECOND_SECRET, PORT } = process.env;
const app = express(), raw = express.raw({ type: "application/json" }), text = express.text({ type: "*/*" });
const print = (line) => console.log(JSON.stringify(line));
const handle = (handled) => print({ handled });

const state = { skippedMs: 0, isDown: false }, realNow = Date.now;
Date.now = () => realNow() + state.skippedMs;
const signAs = (Webhook, prefix) => ({ body, secret, id }) => {
  const at = new Date(Date.now());
  return {
    [`${prefix}-id`]: id,
    [`${prefix}-timestamp`]: String(Math.floor(at / 1_000)),
    [`${prefix}-signature`]: new Webhook(secret).sign(id, at, body),
  };
};
const CONTROLS = {
  set: (change) => Object.assign(state, change),
  stripe: ({ body, secret }) => ({
    "stripe-signature": Stripe.webhooks.generateTestHeaderString({ payload: body, secret }),
  }),
  github: async ({ body, secret }) => ({ "x-hub-signature-256": await sign(secret, body) }),
  shopify: ({ body, secret }) => ({ "x-shopify-hmac-sha256": getHmac(body, secret) }),
  shopify_events: ({ body, secret }) => ({ "shopify-hmac-sha256": getHmac(body, secret) }),
  standard: signAs(Standard, "webhook"),
  svix: signAs(Svix, "svix"),
};
app.post(
  "/test/:name",
  express.json(),
  async (req, res) => res.json(await CONTROLS[req.params.name](req.body)),
);
app.use((req, res, next) => {
  // Copies the bytes without consuming them.
  const chunks = [], push = req.push.bind(req), { url, headers } = req;
  req.push = (chunk) => (chunk && chunks.push(chunk), push(chunk));
  res.on(
    "finish",
    () => print({ url, headers, body: Buffer.concat(chunks).toString(), status: res.statusCode }),
  );
  if (state.isDown) req.resume().on("end", () => res.sendStatus(500));
  else next();
});

for (const [suffix, secret] of [["", SECRET], ["/second", SECOND_SECRET]]) {
  app.post(`/stripe${suffix}`, raw, (req, res) => {
    handle(Stripe.webhooks.constructEvent(req.body, req.headers["stripe-signature"], secret).id);
    res.json({ received: true });
  });
  for (const [path, Webhook] of [["/standard", Standard], ["/svix", Svix]]) {
    app.post(path + suffix, raw, (req, res) => {
      new Webhook(secret).verify(req.body, req.headers);
      handle(JSON.parse(req.body).id);
      res.json({});
    });
  }
}

const webhooks = new Webhooks({ secret: SECRET });
webhooks.onAny(({ id }) => handle(id));
app.post("/github", createNodeMiddleware(webhooks, { path: "/github" }));
// Octokit's middleware takes only JSON.
app.post("/github_form", express.text({ type: "application/x-www-form-urlencoded" }), async (req, res) => {
  if (!await verify(SECRET, req.body, req.headers["x-hub-signature-256"])) return res.sendStatus(401);
  handle(JSON.parse(new URLSearchParams(req.body).get("payload")).id);
  res.sendStatus(200);
});

const shopify = shopifyApi({
  apiKey: "key",
  apiSecretKey: SECRET,
  hostName: "app.example.com",
  apiVersion: ApiVersion.July25,
  isEmbeddedApp: false,
});
for (const [path, style] of [["/shopify", "webhooks"], ["/shopify_events", "events"]]) {
  app.post(path, text, async (req, res) => {
    const result = await shopify.webhooks.validate({ rawBody: req.body, rawRequest: req, rawResponse: res });
    if (!result.valid || result.webhookType !== style) return res.sendStatus(401);
    handle(result.webhookId);
    res.sendStatus(200);
  });
}

const endpoints = ["/slack", "/slack_form"],
  receiver = new HTTPReceiver({ signingSecret: SECRET, endpoints });
// With `authorize` in place of a token, Bolt does not ask Slack who it is.
const slack = new App({ receiver, authorize: () => Promise.resolve({ botId: "B1", botUserId: "U0" }) });
slack.event("app_mention", ({ body }) => handle(body.event_id));
slack.action("approve", async ({ ack, body }) => {
  await ack();
  handle(body.trigger_id);
});
app.post(endpoints, receiver.requestListener);

app.use((error, _req, res, _next) => res.status(400).send(error.message));
app.listen(Number(PORT), "127.0.0.1", () => console.log("Ready"));
