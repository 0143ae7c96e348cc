/** The shop's routes. Only the portal calls the service, so orders also work while the service is down. */
import process from "node:process";
import express from "express";
import { Pool } from "pg";
import { Pylota } from "pylota";
import { required } from "./env.ts";
import type { EventData } from "./events.ts";
import { listOrders, payOrder, placeOrder, PRICES } from "./orders.ts";
import { ordersPage, webhooksPage } from "./pages.ts";

/** Your application takes the user from its session, and protects its forms against CSRF. */
const user = { customer: "customer_42", name: "Ada Byron", email: "ada@example.com" };

const port = Number(process.env.PORT ?? 3000), origin = `http://127.0.0.1:${port}`;
const db = new Pool({ connectionString: required("DATABASE_URL") }).on(
  "error",
  (error) => console.error(error),
);
const hooks = new Pylota<EventData>(required("PYLOTA_KEY"), { url: required("PYLOTA_URL") });
const app = express().use(express.static("public"), express.urlencoded());

app.get("/", async (_request, response) => {
  response.send(ordersPage(user.name, await listOrders(db, user.customer)));
});

app.post("/orders", async ({ body }, response) => {
  if (!PRICES.has(body?.item)) return response.status(400).send("We do not sell this item.");
  await placeOrder(db, user.customer, body.item);
  response.redirect(303, "/");
});

app.post("/orders/:id/pay", async ({ params }, response) => {
  if (!/^\d{1,9}$/.test(params.id)) return response.status(404).send("There is no such order.");
  await payOrder(db, user.customer, Number(params.id));
  response.redirect(303, "/");
});

app.get("/webhooks", async (_request, response) => {
  // A link works once, so each page view gets a new one. An endpoint's History names the actor.
  const { url } = await hooks.portal(user.customer, { actor: { name: user.name, email: user.email } });
  response.set("cache-control", "no-store").send(webhooksPage(user.name, url));
});

// This replaces the service's branding, so that the shop may embed the portal. In production, do it at deploy.
await hooks.branding.put({
  name: "Roastery",
  color: "#0f766e",
  embed_origins: [origin, `http://localhost:${port}`],
});

app.listen(port, "127.0.0.1", (error) => {
  if (error) throw error;
  console.log(`The shop is at ${origin}`);
});
