/** Requests that bring events skip the router on a socket. Each must get what the router would have given it. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { createKey } from "../../../actors/accounts/keys/api_keys.ts";
import { parseSettings } from "../../../lib/settings/config.ts";
import { permission } from "../../../lib/store/rows/control.ts";
import { allRoutes, dialectRoutes } from "../../../routes/all.ts";
import { createService } from "../../../service/create_service.ts";
import { currentHost } from "../../support/host.ts";
import { noNames } from "../../support/no_names.ts";
import { within } from "../../support/within.ts";
import { Line } from "./server.ts";

const SETTINGS = {
  PM_ENV: "test",
  PM_HOST: "127.0.0.1",
  PM_PORT: "0",
  PM_STORE: ":memory:",
  PM_SVIX_API: "on",
  PM_UNKNOWN_TYPES: "register",
  PM_REQUESTS_PER_MINUTE: "0",
};
const EVENT = { type: "order.paid", data: { name: "Zoë" } };

const methodOf = (body) => body === undefined ? "GET" : "POST";

async function open() {
  const real = currentHost(), lines = [];
  let routed = 0;
  const serve = (options) =>
    real.serve({ ...options, answer: (...request) => (routed++, options.answer(...request)) });
  const host = { ...real, resolver: noNames, serve };
  const service = await createService(host, parseSettings(SETTINGS, host), {
    write: (line) => lines.push(line),
  });
  const { services } = service, { keyPepper: pepper, keyMode: mode } = services.config;
  const spec = { name: "test", level: "platform", permissions: [...permission.options], expires_at: null };
  const key = (await createKey({ ...services, pepper, mode }, spec, null)).secret;
  const lastRoute = () => JSON.parse(lines.findLast((line) => line.includes('"http_request"'))).route;

  /** `headers` are pairs, so that one may be repeated. */
  async function bySocket(path, headers, body, pieces = 1) {
    const before = routed, line = await Line.open(service.port);
    const head = [...headers, ["host", "a"], ["connection", "close"], [
      "content-length",
      new Blob([body ?? ""]).size,
    ]];
    const text = `${methodOf(body)} ${path} HTTP/1.1\r\n${
      head.map((pair) => `${pair.join(": ")}\r\n`).join("")
    }\r\n`;
    try {
      if (pieces === 1) await line.send(text + (body ?? ""));
      else for (const piece of [text, body.slice(0, 5), body.slice(5)]) await line.send(piece);
      const [top, sent] = (await line.ended()).split("\r\n\r\n"), [first, ...rest] = top.split("\r\n");
      const fields = new Headers(rest.map((field) => field.split(/: (.*)/, 2)));
      assert.equal(fields.get("content-length"), `${new Blob([sent]).size}`);
      return {
        routed: routed > before,
        seen: seenIn(Number(first.split(" ")[1]), fields, sent, lastRoute()),
      };
    } finally {
      line.close();
    }
  }

  async function byRouter(path, headers, body) {
    const response = await service.fetch(
      new Request(`http://a${path}`, { method: methodOf(body), headers, body }),
    );
    return seenIn(response.status, response.headers, await response.text(), lastRoute());
  }

  const usual = [["authorization", `Bearer ${key}`], ["content-type", "application/json"]];
  await byRouter("/api/v1/app", usual, '{"name":"Acme","uid":"acme"}');
  const stop = () => within("the service stops", service.stop());
  return { usual, bySocket, byRouter, config: services.config, [Symbol.asyncDispose]: stop };
}

const OF_THE_SOCKET = new Set(["connection", "content-length", "date", "ratelimit-remaining"]);

/** A response without what differs from one request to the next. */
function seenIn(status, headers, text, route) {
  const general = (text) =>
    text.replace(/[0-9A-Z]{26,27}/g, "ULID").replace(/"(sequence|timestamp)":[^,}]+/g, "$1");
  const fields = [...headers].filter(([name]) => !OF_THE_SOCKET.has(name)).map((pair) =>
    general(pair.join(": "))
  );
  return { status, fields, text: general(text), route };
}

test("a request with events gets the router's response without passing the router", async () => {
  await using s = await open();
  const [auth, type] = s.usual, event = JSON.stringify({ ...EVENT, tenant: "acme", owner: "o" });
  const message = '{"eventType":"order.paid","payload":{"name":"Zoë"}}';
  const cases = [
    ["one event", 201, "/v1/events", s.usual, event],
    ["a batch", 200, "/v1/events/batch", s.usual, `{"events":[${event},{}]}`],
    ["a long response", 200, "/v1/events/batch", s.usual, `{"events":[${Array(400).fill(event)}]}`],
    ["an owner in the path", 201, "/v1/tenants/acme/owners/a.b:c@d/events", s.usual, JSON.stringify(EVENT)],
    ["a message", 202, "/api/v1/app/acme/msg?with_content=false", s.usual, message],
    ["a message with a final slash", 202, "/api/v1/app/acme/msg/", s.usual, message],
    ["an unknown application", 404, "/api/v1/app/nobody/msg", s.usual, message],
    ["an unknown parameter", 400, "/v1/events?dry=1", s.usual, event],
    ["broken JSON", 400, "/v1/events", s.usual, '{"type":"é'],
    ["another media type", 415, "/v1/events", [auth, ["Content-Type", "text/plain"]], event],
    ["a wrong key", 401, "/v1/events", [["authorization", `${auth[1].slice(0, -2)}zz`], type], event],
    ["two keys", 401, "/v1/events", [auth, auth, type], event],
  ];
  for (const [why, status, ...request] of cases) {
    const expected = await s.byRouter(...request);
    assert.equal(expected.status, status, why);
    for (const pieces of [1, 3]) {
      assert.deepEqual(await s.bySocket(...request, pieces), { routed: false, seen: expected }, why);
    }
  }
});

test("a health probe gets the router's response without passing the router", async () => {
  await using s = await open();
  for (const path of ["/health", "/ready", "/ready?verbose=1"]) {
    for (const headers of [[], s.usual, [["authorization", "Basic YTpi"]]]) {
      assert.deepEqual(await s.bySocket(path, headers), {
        routed: false,
        seen: await s.byRouter(path, headers),
      }, path);
    }
  }
  assert.ok((await s.bySocket("/health/", [])).routed);
});

test("an unusual request with events is left to the router, with its whole body", async () => {
  await using s = await open();
  const event = JSON.stringify({ ...EVENT, tenant: "acme" });
  const cases = [
    ["an escape in the path", 201, "/v1/tenants/acme/owners/a%2Fb/events", s.usual, JSON.stringify(EVENT)],
    ["an origin", 201, "/v1/events", [...s.usual, ["origin", "https://app.example.com"]], event],
    ["an application", 200, "/api/v1/app?get_if_exists=true", s.usual, '{"name":"Acme","uid":"acme"}'],
    ["no key", 401, "/v1/events", s.usual.slice(1), event],
    ["a final slash", 404, "/v1/events/", s.usual, event],
  ];
  for (const [why, status, ...request] of cases) {
    const expected = await s.byRouter(...request);
    assert.equal(expected.status, status, why);
    assert.deepEqual(await s.bySocket(...request), { routed: true, seen: expected }, why);
  }
});

test("the shortcut and the router choose the same row for every path of a POST", async () => {
  await using s = await open();
  for (
    const { path } of allRoutes(s.config, await dialectRoutes(s.config)).filter(({ method }) =>
      method === "POST"
    )
  ) {
    const request = [path.replace(/\{\w+\}/g, "x"), s.usual, "[]"];
    assert.deepEqual((await s.bySocket(...request)).seen, await s.byRouter(...request), path);
  }
});
