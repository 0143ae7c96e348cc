import assert from "node:assert/strict";
import { clientOf } from "../../../runtimes/workers/engine/messages.ts";
import { workerSettings } from "../../../runtimes/workers/settings.ts";
import { objectDriver } from "../../../runtimes/workers/store/driver.ts";
import { rangeOf } from "../../../lib/listen/client.ts";

const settingsOf = (env) =>
  workerSettings({ ENGINE: {}, ...env }, { drivers: [objectDriver(null)], files: null });

Deno.test("workers: each setting that cannot be kept is refused by its name, with the other faults", () => {
  const REFUSED = {
    PM_STORE: "postgres://app:hunter2@db.example.com/pylota",
    PM_OUTBOX: "postgres://app:hunter2@db.example.com/shop",
    PM_ALLOWED_NETWORKS: "10.0.0.0/8",
    PM_INTERNAL_TARGETS: "n8n:5678",
    PM_EGRESS_PROXY: "http://app:hunter2@proxy.example.com:3128",
    PM_HTTP_TRANSPORT: "undici",
  };
  assert.throws(() => settingsOf({ ...REFUSED, PM_LOG: "loud" }), ({ faults, message }) => {
    assert.deepEqual(faults.map((fault) => fault.split(" ")[0]), [...Object.keys(REFUSED), "PM_LOG"]);
    return !message.includes("hunter2");
  });
  assert.throws(() => settingsOf({ PM_SMTP_URL: "smtp://mail.example.com:25" }), /PM_SMTP_URL .* port 25/);
  assert.throws(() => settingsOf({ PM_SMTP_URL: "smtp://mail.example.com?ca=ca.pem" }), /PM_SMTP_URL .* ca /);
  assert.throws(() => settingsOf({ PM_KV_PATH: "./data/pm.db" }), /PM_KV_PATH is not a variable/);
  assert.throws(() => settingsOf({ PM_ENV: "production" }), /PM_MASTER_KEY must be set/);
});

Deno.test("workers: numbers of wrangler.json, empty values and the runtime's own values are accepted", () => {
  const env = {
    PM_MAX_IN_FLIGHT: 64,
    PM_OUTBOX: "",
    PM_HTTP_TRANSPORT: "fetch\r",
    PM_STORE: "durable-object",
  };
  assert.equal(settingsOf(env).pipeline.maxInFlight, 64);
  assert.deepEqual(["", 30].map((days) => settingsOf({ PM_RETENTION_DAYS: days }).pipeline.eventsDays), [
    7,
    30,
  ]);
  assert.equal(settingsOf({ PM_ENV: "test" }).store, "durable-object");
});

Deno.test("workers: the client is whom the platform names, and a header counts only on Cloudflare or from a proxy", () => {
  const headers = {
    "cf-connecting-ip": "192.0.2.1",
    "x-forwarded-for": "192.0.2.2",
    "x-forwarded-proto": "https",
  };
  const from = (url, cf, proxies = []) =>
    clientOf(Object.assign(new Request(url, { headers }), { cf }), proxies);
  assert.deepEqual(from("https://example.com/", { colo: "AMS" }), { address: "192.0.2.1", secure: true });
  assert.deepEqual(from("http://example.com/", { clientIp: "[::1]:4711" }), {
    address: "::1",
    secure: false,
  });
  assert.deepEqual(
    from("http://example.com/", { clientIp: "127.0.0.1:4711" }, [rangeOf("127.0.0.1")]),
    { address: "192.0.2.2", secure: true },
  );
});
