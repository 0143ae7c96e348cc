/** Settings as files and shells leave them: each means what the clean one means, or is refused with its cause. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Buffer } from "node:buffer";
import { type Hosting, parseSettings } from "../../../lib/settings/config.ts";
import { ConfigError } from "../../../lib/settings/config_error.ts";
import { locateStore } from "../../../lib/settings/store_location.ts";
import { refuseMisspeltNames } from "../../../lib/settings/variable_names.ts";
import { hosting } from "../../../runtimes/deno/config.ts";

type Env = Record<string, string>;

/** A host on which exactly these files exist. */
const hostWith = (existing: readonly string[]): Hosting => ({
  ...hosting,
  storage: {
    ...hosting.storage,
    files: { ...hosting.storage.files!, isFile: (path) => existing.includes(path) },
  },
});

const parse = (env: Env, ...existing: string[]) => parseSettings(env, hostWith(existing));

function refusal(env: Env, host: Hosting = hostWith([])): string {
  try {
    parseSettings(env, host);
  } catch (error) {
    assert.ok(error instanceof ConfigError, String(error));
    assert.doesNotMatch(error.message, /hunter2/);
    return error.faults.join("\n");
  }
  assert.fail(`${JSON.stringify(env)} is accepted`);
}

const KEY_VAULT = "@Microsoft.KeyVault(VaultName=v;SecretName=db)";
const DATABASE = "postgres://app:hunter2@127.0.0.1:5432/hooks";

Deno.test("store: a value that is no ordinary path is refused with its cause, and without its password", () => {
  const table: [cause: RegExp, values: string[]][] = [
    [/has quotes/, [
      `"${DATABASE}"`,
      `'${DATABASE}'\r`,
      '"./pm.db"',
      "“./pm.db”",
      './pm.db"',
    ]],
    [/psql command/, [`psql '${DATABASE}'`, `psql ${DATABASE}`, "PGPASSWORD=hunter2 psql -h db", "psql"]],
    [/name of a variable/, ["DATABASE_URL", "database_url", "process.env.STORE"]],
    [/not resolved/, [KEY_VAULT, "arn:aws:ssm:eu-west-1:1:parameter/db", "projects/p/secrets/db/versions/1"]],
    [/not resolved/, ["#{Store}", "__STORE__", "pm-%ENV%.db", "/srv/{app}/pm.db", "<%= dir %>/a", "!Ref Db"]],
    [/ends with "[;,]"/, ["/dir/pm.db;", "pm.db,"]],
    [/carriage return/, ["./pm.db\r"]],
    [/line feed/, ["./pm.db\n"]],
    [/line break/, ["./pm.db\nPYLOTA_KEY=hunter2"]],
    [/byte order mark/, ["\uFEFF./pm.db"]],
    [/a space/, [" ./pm.db", "./pm.db ", "./pm.db\u00A0", "./pm.db\t"]],
    [/invisible/, ["./pm\u200B.db"]],
    [/# comment/, ["./pm.db # the store", "./pm.db #store"]],
    [/begins with ~/, ["~/pm.db", "~ops/pm.db"]],
    [/not expanded/, ["$DATA/pm.db", "${DATABASE_URL}", "/srv/$app/pm.db", "pm-$ENV.db", "$(pwd)/pm.db"]],
    [/not expanded/, ["%APPDATA%\\pm.db", "{{ .Values.store }}"]],
    [/variable's name/, [`PM_STORE=${DATABASE}`, "PM_STORE=./pm.db", "=./pm.db"]],
    [/unknown scheme postgress:\/\/.*postgres:\/\//, [DATABASE.replace("gres", "gress")]],
    [/unknown scheme/, ["mysql://app:hunter2@db/x", "postgresql+asyncpg://app:hunter2@db/x"]],
    [/path alone/, ["sqlite:///data/pm.db", "file:./pm.db", "file:///data/pm.db"]],
    [/JDBC/, ["jdbc:postgresql://db/x?password=hunter2"]],
    [/keyword\/value/, ["host=db password=hunter2", "User ID=app;Password=hunter2"]],
    [/looks like a URL/, ["postgres:/x", "app:hunter2@db/x", "a:hunter2@db/x", "postgres//app:hunter2@db/x"]],
    [/looks like a URL/, ["10.0.0.12:5432/x", "app@db/x", "//app:hunter2@db/x"]],
    [/names no store/, ["postgres", "memory", ":memory", "Platform", "undefined", "None"]],
    [/names a folder/, ["./data/"]],
    [/only white space or a CR/, ["\r", " "]],
  ];
  for (const [cause, values] of table) {
    for (const value of values) {
      const message = refusal({ PM_STORE: value });
      assert.ok(message.startsWith("PM_STORE "), message);
      assert.match(message, cause, JSON.stringify(value));
    }
  }
});

Deno.test("store: ordinary paths are taken as they are", () => {
  const paths = [
    "pm.db",
    "/srv/my data/pm.db",
    "./DATABASE_URL",
    "PM_DATA.db",
    "BACKUP_2026",
    "caf%C3%A9.db",
    "pm-2026-10-09T12:00:00+01:00.db",
    "/home/me@example.com/disk #2/env=prod/100%/café.db",
    "./~/pm.db",
    "./postgres",
  ];
  for (const path of paths) {
    const { store, warnings } = parse({ PM_STORE: path });
    assert.deepEqual([store, warnings], [path, []]);
  }
});

Deno.test("store: a Windows path is taken only on Windows", () => {
  const paths = [
    "C:\\Users\\PROGRA~1\\O'Neil\\pm.db",
    "C:/data/pm.db",
    ".\\data\\pm.db",
    "\\\\server\\c$\\pm.db",
    "\\\\?\\D:\\pm.db",
  ];
  for (const path of paths) {
    assert.deepEqual(locateStore(path, hostWith([]).storage, "\\"), { store: path });
    assert.match(locateStore(path, hostWith([]).storage, "/").fault!, /Windows path/);
  }
});

Deno.test("names: an unknown one with a PostgreSQL URL is refused instead of starting on a new file", () => {
  for (const name of ["PM_DATABASE_URL", "PM_DB"]) {
    assert.match(refusal({ [name]: DATABASE }), /did you mean PM_STORE\?$/);
  }
});

Deno.test("store: white space around a URL or an existing file is dropped", () => {
  assert.equal(parse({ PM_STORE: ` ${DATABASE}\r` }).store, DATABASE);
  assert.equal(parse({ PM_STORE: "./pm.db\r" }, "./pm.db").store, "./pm.db");
});

Deno.test("store: an empty value means the default, with a warning if that is new", () => {
  assert.deepEqual(parse({ PM_STORE: "" }, "./data/pm.db"), parse({}));
  const { store, warnings } = parse({ PM_STORE: "" });
  assert.equal(store, "./data/pm.db");
  assert.deepEqual(warnings, ["PM_STORE is empty, so the store is a new file at ./data/pm.db."]);
});

Deno.test("store: the refusal of a misread name says if a file exists under it, so that its data is not abandoned", () => {
  for (
    const path of ["./pm.db\r", '"./pm.db"', "~/pm.db", "sqlite:///pm.db", "\r", KEY_VAULT, "DB_URL", "a.db;"]
  ) {
    const message = refusal({ PM_STORE: path }, hostWith([path, "./pm.db"]));
    assert.match(message, /^PM_STORE .* A store file exists under this very name\. .* move it/);
  }
  const quoted = `"${DATABASE}"`;
  assert.match(refusal({ PM_STORE: quoted }, hostWith([quoted])), /has quotes.* exists under this very name/);
});

Deno.test("values: a CR, a byte order mark, quotes and spaces change nothing, and no secret", () => {
  const key = Buffer.alloc(32, 7);
  const clean: Env = {
    PM_ENV: "test",
    PM_PORT: "8080",
    PM_MASTER_KEY: key.toString("base64"),
    PM_OUTBOX: DATABASE,
    PM_API_HOST: "api.example.com",
    PM_TRUSTED_PROXIES: "127.0.0.1, 10.0.0.0/8",
    PM_USER_AGENT: "Acme Hooks/1.0",
    PM_HASH_KEY: "",
  };
  for (const form of ["_\r", "_\n", "\uFEFF_", " _\t", '"_"', "'_'\r"]) {
    const env = Object.entries(clean).map(([name, text]) => [name, form.replace("_", text)]);
    const config = parse(Object.fromEntries(env));
    assert.deepEqual(config, parse(clean), JSON.stringify(form));
    assert.ok(key.equals(config.secrets.masterKey!.bytes));
  }
  assert.match(refusal({ PM_PORT: "8080 # ours" }), /^PM_PORT must be a whole number.* # comment/);
  assert.match(refusal({ PM_MASTER_KEY: '"hunter2' }), /^PM_MASTER_KEY must be 32 bytes.* has quotes/);
  assert.match(refusal({ PM_FIRST_KEY: "${KEY}" }), /^PM_FIRST_KEY .* not expanded/);
  const remote = { PM_STORE: "https://kv.example.com/x", DENO_KV_ACCESS_TOKEN: "hunter2\r" };
  assert.match(refusal(remote), /^DENO_KV_ACCESS_TOKEN has a carriage return/);
});

Deno.test("values: every list may end with a comma", () => {
  const lists: Env = {
    PM_INTERNAL_TARGETS: "n8n:5678,app:80",
    PM_ALLOWED_TARGETS: "127.0.0.1:9000",
    PM_ALLOWED_NETWORKS: "10.20.0.0/16",
    PM_TRUSTED_PROXIES: "127.0.0.1, 10.0.0.0/8",
    PM_EGRESS_ADDRESSES: "203.0.113.7",
    PM_RETRY_SCHEDULE: "30s,5m",
    PM_OUTBOX: DATABASE,
    PM_OIDC_ADMINS: "ops,ada@example.com",
    PM_OIDC_SUPPORT: "help",
    PM_OIDC_VIEWERS: "staff",
    PM_OIDC_SCOPES: "openid,email",
  };
  const described = readFileSync("docs/reference/settings.md", "utf8").split("\n### ")
    .filter((section) => /\*\*Values:\*\*.*\bcommas?\b/.test(section)).map((section) =>
      section.split("\n")[0]
    );
  assert.deepEqual(Object.keys(lists).sort(), described.sort(), "each list of the reference is tried");
  const others = {
    PM_ENV: "test",
    PM_PUBLIC_URL: "https://webhooks.example.com",
    PM_OIDC_ISSUER: "https://id.example.com",
    PM_OIDC_CLIENT_ID: "pylota",
    PM_OIDC_CLIENT_SECRET: "secret",
    PM_OIDC_ADMINS: "ops",
  };
  for (const [name, text] of Object.entries(lists)) {
    const parsed = (end: string): object => {
      const settings = parse({ ...others, [name]: text + end });
      return { ...settings, oidc: { ...settings.oidc, clientSecret: null } };
    };
    for (const end of [",", " , "]) assert.deepEqual(parsed(end), parsed(""), name);
  }
});

Deno.test("names: what a runtime's own --env-file makes of a byte order mark is read", () => {
  assert.equal(parse({ "\uFEFFPM_STORE": "./a.db" }).store, "./a.db");
  assert.equal(parse({ "\uFEFFPM_PORT": "1", PM_PORT: "2" }).port, 2);
});

Deno.test("values: lines that were read as one are refused, and no later secret is shown", () => {
  const first = {
    PM_STORE: "./pm.db",
    PM_OUTBOX: DATABASE,
    PYLOTA_URL: "http://a",
    PM_ALLOWED_TARGETS: "a:1",
  };
  for (const [name, value] of Object.entries(first)) {
    // A shell keeps each CR. The runtimes drop it.
    for (const end of ["\r", ""]) {
      const message = refusal({ [name]: `${value}${end}PM_MASTER_KEY=hunter2${end}` });
      assert.match(message, new RegExp(`^${name} has the setting PM_MASTER_KEY in its value.*LF line ends`));
    }
  }
});

Deno.test("names: a misspelt one is always refused, an unknown one by the service, and Kubernetes' and PM2's never", () => {
  const misspelt = {
    PM_STOER: "PM_STORE",
    PM_STORE_URL: "PM_STORE",
    PM_KV_PATH: "PM_STORE",
    PM_store: "PM_STORE",
    pm_store: "PM_STORE",
    PMSTORE: "PM_STORE",
    PM_MASTERKEY: "PM_MASTER_KEY",
    PM_TRUSTED_PROXYS: "PM_TRUSTED_PROXIES",
  };
  for (const [name, meant] of Object.entries(misspelt)) {
    assert.match(refusal({ [name]: "hunter2" }), new RegExp(`^${name} .* did you mean ${meant}\\?$`));
    assert.throws(() => refuseMisspeltNames({ [name]: "x" }), ConfigError);
  }
  const ofOthers = {
    PM_SERVICE_HOST: "10.0.0.1",
    PM_SERVICE_PORT_HTTP: "80",
    PM_PORT: "tcp://10.0.0.1:80",
    PM_PORT_80_TCP_ADDR: "10.0.0.1",
    PM_API_PORT: "tcp://10.0.0.2:80",
    PM2_HOME: "/x",
    pm_id: "0",
    pm_cwd: "/x",
  };
  assert.deepEqual(parse(ofOthers), parse({}));
  assert.deepEqual(parse({ pm_port: "1" }).warnings, [
    "pm_port is not a variable of this service; did you mean PM_PORT?",
  ]);
  // The systemd unit sets PM_STORE by itself.
  assert.match(refusal({ PM_STORE: "a.db", PM_KV_PATH: "b.db" }), /^PM_KV_PATH .* did you mean PM_STORE/);
  assert.doesNotThrow(() => refuseMisspeltNames({ PM_HOME: "/x" }));
  assert.match(refusal({ PM_HOME: "/x" }), /^PM_HOME is not a variable/);
});
