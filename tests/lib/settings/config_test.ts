/** The settings: their defaults, what is refused and in which words, and that no secret shows. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import project from "../../../deno.json" with { type: "json" };
import { mintKey } from "../../../lib/api_key_text.ts";
import { notesOf } from "../../../lib/settings/config.ts";
import { ConfigError } from "../../../lib/settings/config_error.ts";
import { consoleUrlOf } from "../../../lib/settings/public_url.ts";
import { NO_TLS_CHECK_NAME, PROXY_NAMES, VARIABLE_NAMES } from "../../../lib/settings/known_variables.ts";
import { realRandom } from "../../../lib/runtime/ports.ts";
import {
  DEPLOY_APP_NAME,
  DEPLOY_NAME,
  DEPLOY_ORG_NAME,
  TOKEN_NAMES,
} from "../../../runtimes/deno/environment.ts";
import { storage } from "../../../runtimes/deno/store/storage.ts";
import { parseConfig } from "../../support/settings.ts";

const key = (n: number) => Buffer.from(new Uint8Array(32).fill(n)).toString("base64");

const FIRST = mintKey("test", realRandom).text;

const PRODUCTION = {
  PM_ENV: "production",
  PM_MASTER_KEY: key(1),
  PM_KEY_PEPPER: key(2),
  PM_HASH_KEY: key(3),
};

function faultsOf(env: Record<string, string>): readonly string[] {
  try {
    parseConfig(env);
    return [];
  } catch (error) {
    assert.ok(error instanceof ConfigError, String(error));
    return error.faults;
  }
}

Deno.test("config: nothing set is a local service on 127.0.0.1:8000 with its store in ./data", () => {
  const config = parseConfig({});
  assert.deepEqual([config.env, config.host, config.port, config.store], [
    "local",
    "127.0.0.1",
    8000,
    "./data/pm.db",
  ]);
  const { maxInFlight, maxPerEndpoint, retryScale, notifications } = config.pipeline;
  assert.deepEqual([maxInFlight, maxPerEndpoint, retryScale, notifications], [512, Infinity, 1, true]);
  assert.equal(config.jobShards, null, "the store decides");
  assert.deepEqual(
    [config.httpTransport, config.metrics, config.doorbell, config.log],
    [
      "undici",
      "keys",
      "auto",
      "info",
    ],
  );
  assert.deepEqual([...new Set(Object.values(config.secrets))], [null], "no secret is set");
  assert.equal(config.allowedTargets.size, 0);
});

Deno.test("config: the defaults follow PM_ENV and the platform, an empty value is not set", () => {
  assert.equal(parseConfig({ PM_ENV: "test" }).store, ":memory:");
  assert.equal(parseConfig(PRODUCTION).host, "0.0.0.0");
  assert.equal(parseConfig({ ...PRODUCTION, DENO_DEPLOYMENT_ID: "x" }).store, "platform");
  const onDeploy = { DENO_DEPLOY_APP_SLUG: "hooks", DENO_DEPLOY_ORG_SLUG: "acme" };
  assert.equal(parseConfig(onDeploy).apiHost, "hooks.acme.deno.net");
  assert.equal(parseConfig({ ...onDeploy, PM_API_HOST: "api.example.com" }).apiHost, "api.example.com");
  assert.equal(parseConfig({ PM_PORT: "", PM_MASTER_KEY: "" }).port, 8000);
  assert.equal(parseConfig({ HOME: "/root", PATH: "/bin" }).env, "local");
});

Deno.test("config: every setting is read", () => {
  const config = parseConfig({
    ...PRODUCTION,
    PM_ENV: "local",
    PM_HOST: "::",
    PM_PORT: "0",
    PM_STORE: "https://kv.example.com/connect",
    DENO_KV_ACCESS_TOKEN: "ddp_1",
    PM_MASTER_KEY_NEXT: key(4),
    PM_FIRST_KEY: FIRST,
    PM_API_HOST: "API.example.com",
    PM_CONSOLE_HOST: "console.example.com",
    PM_PLATFORM_DOMAIN: "example.com",
    PM_ALLOWED_TARGETS: "127.0.0.1:9000, Receiver:8080,[::1]:1",
    PM_HTTP_TRANSPORT: "fetch",
    PM_USER_AGENT: "Acme-Hooks/1.0 (+https://acme.example)",
    PM_METRICS: "open",
    PM_NOTIFICATIONS: "off",
    PM_MAX_IN_FLIGHT: "10",
    PM_MAX_PER_ENDPOINT: "2",
    PM_EVENTS_PER_SECOND: "0",
    PM_EVENT_BYTES_PER_SECOND: "5000000",
    PM_REQUESTS_PER_MINUTE: "60",
    PM_TENANT_REQUESTS_PER_MINUTE: "70",
    PM_JOB_SHARDS: "1",
    PM_RETRY_SCALE: "0.001",
    PM_DOORBELL: "off",
    PM_LOG: "debug",
    PM_LOG_SUCCESSES: "0",
  });
  assert.equal(config.apiHost, "api.example.com");
  assert.deepEqual([...config.allowedTargets], ["127.0.0.1:9000", "receiver:8080", "[::1]:1"]);
  const { maxInFlight, retryScale, notifications, userAgent } = config.pipeline;
  assert.equal(userAgent, "Acme-Hooks/1.0 (+https://acme.example)");
  assert.deepEqual([config.port, config.jobShards, config.successesLogged], [0, 1, 0]);
  assert.deepEqual([maxInFlight, retryScale, notifications], [10, 0.001, false]);
  assert.deepEqual(Object.values(config.rates), [0, 5_000_000, 60, 70]);
  assert.deepEqual(config.secrets.masterKeyNext!.bytes, new Uint8Array(32).fill(4));
  assert.equal(new TextDecoder().decode(config.secrets.firstKey!.bytes), FIRST);
  assert.ok(Object.isFrozen(config) && Object.isFrozen(config.secrets));
});

Deno.test("config: what is malformed is refused with the variable's name and what it must look like", () => {
  const cases: [Record<string, string>, RegExp][] = [
    [{ PM_ENV: "prod" }, /^PM_ENV must be one of: local, test, production$/],
    [{ PM_USER_AGENT: "Acme\r\nX-Admin: 1" }, /^PM_USER_AGENT must be one line/],
    [{ PM_USER_AGENT: "Acmé" }, /^PM_USER_AGENT must be one line/],
    [{ PM_HOST: "http://x" }, /^PM_HOST must be an address/],
    [{ PM_PORT: "65536" }, /^PM_PORT must be a whole number from 0 to 65535$/],
    [{ PM_PORT: "8e3" }, /^PM_PORT/],
    [{ PM_STORE: "https://" }, /^PM_STORE must be a URL such as https/],
    [{ PM_STORE: "https://u:p@kv.example.com/x" }, /^DENO_KV_ACCESS_TOKEN must be set: the store at kv\./],
    [
      { PM_OUTBOX: "postgres://a/x,mysql://b:secret@c" },
      /^PM_OUTBOX must be a comma list of databases\. One must be a URL (?!.*secret)/,
    ],
    [{ PM_MASTER_KEY: "short" }, /^PM_MASTER_KEY must be 32 bytes in base64/],
    [{ PM_HASH_KEY: key(1).replace("=", "") }, /^PM_HASH_KEY must be 32 bytes/],
    ...["0", "1381", "5m"].map((PM_OUTBOX_KEEP_MINUTES): [Record<string, string>, RegExp] => [
      { PM_OUTBOX_KEEP_MINUTES },
      /^PM_OUTBOX_KEEP_MINUTES must be a whole number from 1 to 1380/,
    ]),
    [{ PM_FIRST_KEY: "sesame" }, /^PM_FIRST_KEY must look like pmk_test_<.*: PM_ENV=local pylota-webhooks/],
    [{ PM_FIRST_KEY: FIRST.slice(1) }, /^PM_FIRST_KEY must look like/],
    [{ PM_FIRST_KEY: FIRST.replace("test", "live") }, /^PM_FIRST_KEY must look like pmk_test_/],
    [{ ...PRODUCTION, PM_FIRST_KEY: FIRST }, /^PM_FIRST_KEY must look like pmk_live_.*PM_ENV=production/],
    [{ PM_API_HOST: "https://api.example.com" }, /^PM_API_HOST must be a host name alone/],
    [{ PM_ALLOWED_TARGETS: "127.0.0.1" }, /^PM_ALLOWED_TARGETS must be a comma list of host:port/],
    [{ PM_ALLOWED_TARGETS: "a:1,b:70000" }, /"b:70000" is not one/],
    [{ PM_ALLOWED_TARGETS: "http://a:1" }, /^PM_ALLOWED_TARGETS/],
    [{ PM_HTTP_TRANSPORT: "https" }, /^PM_HTTP_TRANSPORT must be one of: undici, fetch$/],
    [{ PM_METRICS: "on" }, /^PM_METRICS must be one of/],
    [{ PM_UNKNOWN_TYPES: "on" }, /^PM_UNKNOWN_TYPES must be one of: refuse, register/],
    [{ PM_NOTIFICATIONS: "true" }, /^PM_NOTIFICATIONS must be one of: on, off$/],
    [{ PM_MAX_IN_FLIGHT: "0" }, /^PM_MAX_IN_FLIGHT must be a whole number from 1/],
    [{ PM_MAX_PER_ENDPOINT: "-1" }, /^PM_MAX_PER_ENDPOINT/],
    [{ PM_EVENTS_PER_SECOND: "-1" }, /^PM_EVENTS_PER_SECOND must be a whole number from 0/],
    [{ PM_REQUESTS_PER_MINUTE: "10/s" }, /^PM_REQUESTS_PER_MINUTE must be a whole number from 0/],
    [{ PM_JOB_SHARDS: "257" }, /^PM_JOB_SHARDS/],
    [{ PM_RETRY_SCALE: "2" }, /^PM_RETRY_SCALE must be a number above 0/],
    [{ PM_RETRY_SCALE: "fast" }, /^PM_RETRY_SCALE/],
    [{ PM_DOORBELL: "on" }, /^PM_DOORBELL must be one of/],
    [{ PM_LOG: "verbose" }, /^PM_LOG must be one of/],
    [{ PM_KEY_PEPPER: key(1), PM_HASH_KEY: key(1) }, /^PM_HASH_KEY must not be the same as PM_KEY_PEPPER/],
    [{ PM_MASTER_KEY: key(1), PM_MASTER_KEY_NEXT: key(1) }, /^PM_MASTER_KEY_NEXT must not be the same/],
    [{ NODE_TLS_REJECT_UNAUTHORIZED: "0" }, /^NODE_TLS_REJECT_UNAUTHORIZED must not be set/],
    [
      { PM_HTTP_TRANSPORT: "fetch", PM_ALLOWED_NETWORKS: "10.0.0.0/8" },
      /^PM_ALLOWED_NETWORKS must not be set/,
    ],
    [{ PM_HTTP_TRANSPORT: "fetch", https_proxy: "http://p" }, /^https_proxy must not be set/],
    [{ PM_MASTERKEY: "x" }, /^PM_MASTERKEY is not a variable.*PM_MASTER_KEY\?$/],
    [{ PM_STOER: "x" }, /did you mean PM_STORE\?/],
  ];
  for (const [env, message] of cases) {
    const faults = faultsOf(env);
    assert.equal(faults.length, 1, JSON.stringify([env, faults]));
    assert.match(faults[0]!, message);
    assert.ok(!/sesame|:p@/.test(faults[0]!) && !faults[0]!.includes(FIRST.slice(9)), "never the value");
  }
  assert.deepEqual(faultsOf({ HTTPS_PROXY: "http://p" }), [], "undici follows no proxy variable");
});

Deno.test("config: production refuses what opens the guard or loses data, with the way out", () => {
  const cases: [Record<string, string>, RegExp][] = [
    [{ PM_ALLOWED_TARGETS: "127.0.0.1:9000" }, /^PM_ALLOWED_TARGETS must not be set in production.*Unset it/],
    [{ PM_RETRY_SCALE: "0.5" }, /^PM_RETRY_SCALE must not be set in production/],
    [{ PM_STORE: ":memory:" }, /^PM_STORE must not be :memory: in production/],
    [{ PM_MASTER_KEY: "" }, /^PM_MASTER_KEY must be set in production.*openssl rand -base64 32/],
    [{ PM_KEY_PEPPER: "" }, /^PM_KEY_PEPPER must be set/],
    [{ PM_HASH_KEY: "" }, /^PM_HASH_KEY must be set/],
  ];
  for (const [env, message] of cases) {
    const faults = faultsOf({ ...PRODUCTION, ...env });
    assert.equal(faults.length, 1, JSON.stringify(faults));
    assert.match(faults[0]!, message);
  }
  assert.deepEqual(faultsOf({ ...PRODUCTION, PM_RETRY_SCALE: "1" }), []);
});

Deno.test("config: all faults are listed at once", () => {
  const faults = faultsOf({ PM_ENV: "production", PM_PORT: "x", PM_LOGS: "info", PM_ALLOWED_TARGETS: "a:1" });
  const names = faults.map((fault) => fault.split(" ")[0]);
  assert.deepEqual(names.sort(), [
    "PM_ALLOWED_TARGETS",
    "PM_HASH_KEY",
    "PM_KEY_PEPPER",
    "PM_LOGS",
    "PM_MASTER_KEY",
    "PM_PORT",
  ]);
});

Deno.test("config: no secret shows in what is shown, dumped or refused", () => {
  const live = FIRST.replace("test", "live");
  const config = parseConfig({ ...PRODUCTION, PM_FIRST_KEY: live });
  const out = [
    JSON.stringify(config),
    Deno.inspect(config, { depth: 9 }),
    `${config.secrets.hashKey} ${config.secrets.firstKey}`,
  ];
  const wrong = key(5) + "x";
  out.push(faultsOf({ PM_MASTER_KEY: wrong }).join());
  for (const text of out) {
    for (const secret of [key(1), key(2), key(3), live, wrong, "1,1,1"]) {
      assert.ok(!text.includes(secret), text);
    }
  }
});

Deno.test("config: .env.example lists exactly the known variables, each with a line about it, and is valid", async () => {
  const lines = (await Deno.readTextFile(new URL("../../../.env.example", import.meta.url))).split("\n");
  const env: Record<string, string> = {};
  lines.forEach((line, i) => {
    assert.match(line, /^(#|$)/, "a copy sets nothing, so it overrides nothing that a recipe sets");
    const [, name, value] = /^#([A-Z_]+)=(.*)$/.exec(line) ?? [];
    if (!name) return;
    assert.match(lines[i - 1]!, /^# .{10,}/, name);
    env[name] = value!;
  });
  assert.deepEqual(Object.keys(env).sort(), VARIABLE_NAMES.toSorted());
  assert.deepEqual(faultsOf(env), []);
});

Deno.test("config: each task that reads the settings may read exactly the variables that are read", () => {
  const tokens = TOKEN_NAMES.flatMap((name) => [name, `${name}_FILE`]);
  const ofDeploy = [DEPLOY_NAME, DEPLOY_APP_NAME, DEPLOY_ORG_NAME];
  const read = [...VARIABLE_NAMES, ...tokens, ...ofDeploy, NO_TLS_CHECK_NAME, ...PROXY_NAMES];
  const wanted = new Set(read.map((name) => name.replace(/^(PM|PYLOTA_).*/, "$1*")));
  wanted.add("pm*").add("\uFEFF*"); // near misses, and a name behind a byte order mark
  // pg asks for two of its own.
  const ofPackages = ["USER", "USERNAME"];
  const { env, ...rest } = project.permissions.service;
  assert.deepEqual(env.allow.filter((name) => !ofPackages.includes(name)).sort(), [...wanted].sort());
  assert.deepEqual(rest, { net: true, read: true, write: true, sys: ["statfs", "networkInterfaces"] });
  for (const task of ["start", "dev", "pylota-webhooks", "compile"] as const) {
    assert.match(project.tasks[task], / -P=service /, task);
    assert.doesNotMatch(project.tasks[task], /--allow-| -A /, task);
  }
});

Deno.test("config: the console is where the settings say, and in production nowhere else", () => {
  const table: [reason: string, env: Record<string, string>, origin: string | null][] = [
    [
      "its own host",
      { PM_CONSOLE_HOST: "console.example.com", PM_API_HOST: "api.example.com" },
      "https://console.example.com",
    ],
    ["the API's host", { ...PRODUCTION, PM_API_HOST: "api.example.com" }, "https://api.example.com"],
    ["none in production", PRODUCTION, null],
    ["none on this machine", {}, "http://127.0.0.1:4711"],
    ["on every address", { PM_HOST: "0.0.0.0" }, "http://127.0.0.1:4711"],
    ["on one of IPv6", { PM_HOST: "::1" }, "http://[::1]:4711"],
  ];
  for (const [reason, env, origin] of table) {
    assert.equal(consoleUrlOf(parseConfig(env), 4_711), origin, reason);
  }
  assert.match(notesOf(parseConfig(PRODUCTION), storage).join(" "), /no portal links can be created/);
  const open = parseConfig({ ...PRODUCTION, PM_ALLOWED_NETWORKS: "10.20.0.0/16" });
  assert.match(notesOf(open, storage).join(" "), /PM_ALLOWED_NETWORKS is set/);
});
