/** `pylota-webhooks keys create`: makes the first key of a store without a running service; more keys over the API. */
import { resolve } from "node:path";
import { createKey } from "../../../actors/accounts/keys/api_keys.ts";
import { atLevel } from "../../../actors/accounts/model/permissions.ts";
import { type Role, ROLE_NAMES, roleOf, ROLES } from "../../../actors/accounts/keys/roles.ts";
import { showActor } from "../../../actors/audit/actor.ts";
import { keyModeOf, mintKey } from "../../../lib/api_key_text.ts";
import { realNow, realRandom } from "../../../lib/runtime/ports.ts";
import { type KeyLevel, keyLevel, type Permission, permission } from "../../../lib/store/rows/control.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { driverIn } from "../../../lib/store/open_store.ts";
import { isoOf, openApi } from "../../api.ts";
import { type Command, CommandLineError, type Line } from "../../command.ts";
import { withStore } from "../../store_target.ts";
import { settingsOf } from "../../open_store.ts";
import { printKey } from "./manage.ts";

const MAX_DAYS = 99_999;

/** What the command line says of a new key, with times in Unix ms. */
function specOf(line: Line) {
  const level = line.need("level") as KeyLevel;
  const wanted = line.list("permissions");
  const unknown = wanted?.find((name) => !(permission.options as string[]).includes(name));
  if (unknown !== undefined) {
    throw new CommandLineError(`--permissions must be among ${permission.options.join(", ")}`);
  }
  const role = line.text("role") as Role | undefined;
  if (role && wanted) throw new CommandLineError("give either --role or --permissions");
  if (role && level === "identity") {
    throw new CommandLineError("--level identity takes --permissions, not --role");
  }
  for (const name of wanted ?? []) {
    if (level === "platform" || !name.startsWith("platform:")) continue;
    line.remark(`warning: metrics, dead letters and the doctor need --level platform, even with ${name}.`);
  }
  const days = line.whole("expires-in-days", 1, MAX_DAYS);
  return {
    name: line.text("name") ?? "made by pylota-webhooks",
    level,
    partner_id: line.id("partner", "partner"),
    identity_id: line.id("identity", "identity"),
    permissions: wanted as Permission[] | undefined ?? atLevel(ROLES[role ?? "admin"], level),
    expires_at: days === undefined ? null : realNow() + days * DAY_MS,
  };
}

/** Makes a key that no store knows yet. The service that has it as `PM_FIRST_KEY` takes it. */
function print(line: Line): void {
  const more = Object.keys(line.values).find((name) => !["level", "print", "json", "yes"].includes(name));
  if (line.need("level") !== "platform" || more !== undefined) {
    throw new CommandLineError(
      "--print generates a platform key with all permissions: it takes --level platform and nothing else",
    );
  }
  const { text } = mintKey(keyModeOf(line.env.PM_ENV), realRandom);
  line.answer({ secret: text }, text);
  console.error(
    "It is shown this once, and no store has it. Set it as PM_FIRST_KEY of the service, then send it as: " +
      "Authorization: Bearer pmk_…",
  );
}

export const createKeyCommand: Command = {
  name: "keys create",
  kind: "offline",
  summary: "create an API key, on the store itself or (--api) with a key you have",
  options: {
    level: { value: "LEVEL", about: "how wide it reaches", choices: keyLevel.options },
    partner: { value: "PTN", about: "its partner, for the level partner" },
    tenant: { value: "TEN", about: "its tenant, for the level tenant; with --api also by your id" },
    identity: { value: "IDN", about: "its identity, for the level identity" },
    role: { value: "ROLE", about: "instead of --permissions", choices: ROLE_NAMES },
    permissions: { value: "A,B", about: "default: all that the level can use" },
    name: { value: "TEXT", about: 'default: "made by pylota-webhooks"' },
    "expires-in-days": { value: "N", about: "default: never" },
    api: { about: "ask the running service instead of opening the store" },
    print: { about: "generate the first key of a service without opening its store: for PM_FIRST_KEY" },
  },
  examples: [
    "pylota-webhooks keys create --level platform --json",
    "PM_ENV=production pylota-webhooks keys create --level platform --print",
    "pylota-webhooks keys create --api --level tenant --tenant ten_01K… --permissions events:send",
    "pylota-webhooks keys create --api --level platform --role support --name Dana",
  ],
  async run(line) {
    if (line.has("print")) return print(line);
    const spec = specOf(line);
    if (line.has("api")) {
      const tenant_id = line.text("tenant");
      const body = {
        ...spec,
        tenant_id,
        expires_at: spec.expires_at === null ? null : isoOf(spec.expires_at),
      };
      return printKey(line, await openApi(line).call("POST", "/v1/keys", body));
    }
    const tenant_id = line.id("tenant", "tenant");
    const { row, secret } = await withStore(line, ({ config, kv, committer, ids }) => {
      const mode = keyModeOf(config.env), pepper = config.secrets.keyPepper.bytes;
      return createKey({ kv, committer, now: realNow, ids, random: realRandom, pepper, mode }, {
        ...spec,
        tenant_id,
      }, null);
    }, { mustExist: false });
    const { hash: _, ...key } = row;
    const [created_at, expires_at] = [
      isoOf(row.created_at),
      row.expires_at === null ? null : isoOf(row.expires_at),
    ];
    // A file's path is relative by default, and a key from the wrong folder is of no use.
    const { store } = settingsOf(line), { file } = driverIn(line.host.storage, store).can;
    printKey(
      line,
      {
        ...key,
        role: roleOf(row),
        created_by: showActor(row.created_by!, row),
        created_at,
        expires_at,
        secret,
      },
      file ? `\nIt is in the store ${resolve(store)}` : "",
    );
  },
};
