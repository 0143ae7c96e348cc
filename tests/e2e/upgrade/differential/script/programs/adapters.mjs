/** Receivers that use the JavaScript adapters: each kind of handler, and each kind of request. */
import { once } from "node:events";
import process from "node:process";
import express from "express";
import { webhook as forExpress } from "pylota/express";
import { webhook as forFetch } from "pylota/fetch";
import { sign } from "pylota/testing";
import { record } from "./record.mjs";

const { RECEIVER, SECRET } = process.env;
const HANDLERS = {
  "returns nothing": () => {},
  "returns false": () => false,
  "returns an object": () => ({ status: "rejected" }),
  "returns a Response of 202": () => new Response("queued", { status: 202 }),
  "returns a Response of 410": () => new Response(null, { status: 410 }),
  "returns a fetch that gets 200": () => fetch(`${RECEIVER}/upstream`),
  "returns a fetch that gets 404": () => fetch(`${RECEIVER}/404`),
  "throws": () => {
    throw new Error("The database is down.");
  },
};
const signed = await sign(SECRET, { type: "order.paid", data: { total: 1 } });
const REQUESTS = {
  "a changed body": { ...signed, body: "{}" },
  "no signature": { method: "POST", body: "{}" },
  "a GET": { method: "GET" },
  "a challenge": { ...signed, headers: { ...signed.headers, "webhook-challenge": "a".repeat(32) } },
};

let current;
const app = express().use((request, response, next) => current(request, response, next));
const server = app.use((error, _request, response, _next) => response.status(500).end(error.message))
  .listen(0, "127.0.0.1");
await once(server, "listening");
const url = `http://127.0.0.1:${server.address().port}/`;
const behind = (...parsers) => (handle, request) => {
  current = express.Router().use([...parsers, forExpress(SECRET, handle)]);
  return fetch(url, request);
};
const ADAPTERS = {
  fetch: (handle, request) => forFetch(SECRET, handle)(new Request(url, request)),
  express: behind(),
};

async function receive(adapter, handle, request) {
  const events = [], response = await adapter((event) => (events.push(event), handle()), request);
  const { date: _, "content-length": _length, ...headers } = Object.fromEntries(response.headers);
  return { events, status: response.status, headers, body: await response.text() };
}

for (const [name, adapter] of Object.entries(ADAPTERS)) {
  for (const [what, handle] of Object.entries(HANDLERS)) {
    await record(`${name}: a handler that ${what}`, () => receive(adapter, handle, signed), "check");
  }
  for (const [what, request] of Object.entries(REQUESTS)) {
    await record(`${name}: ${what}`, () => receive(adapter, () => {}, request), "check");
  }
}
for (const [name, parser] of Object.entries({ json: express.json(), raw: express.raw({ type: "*/*" }) })) {
  await record(`express: behind express.${name}`, () => receive(behind(parser), () => {}, signed), "check");
}
await record(
  "fetch: no secret",
  async () => (await forFetch(undefined, () => {})(new Request(url, signed))).status,
  "check",
);
server.close().closeAllConnections();
