/**
 * The command `dev`: the service on 127.0.0.1:8000, ready to try. It creates local secrets, a key, the tenant
 * `customer_42` and an endpoint that leads to its own receiver. It prints a `curl` that causes a delivery, and each
 * webhook that its receiver verified. Only with `PM_ENV=local`.
 */
import { readFile, writeFile } from "node:fs/promises";
import { createKey } from "../../actors/accounts/keys/api_keys.ts";
import { ROLES } from "../../actors/accounts/keys/roles.ts";
import { OperatorError } from "../../lib/errors.ts";
import { parseJson } from "../../lib/json/json.ts";
import { stopOnSignal } from "../../lib/runtime/process_end.ts";
import { readSettings } from "../../lib/settings/config.ts";
import { driverIn } from "../../lib/store/open_store.ts";
import { hasCode, PRIVATE_MODE } from "../../runtimes/shared/files.ts";
import { createService, type Service } from "../../service/create_service.ts";
import type { ProcessHost } from "../../service/host.ts";
import { makeReceiver, RECEIVER_PATH } from "./receiver.ts";

/** What the first start made. It is kept beside the store (mode 0600). */
interface DevState {
  key: string;
  tenant_id: string;
  webhook_id: string;
  secret: string;
}

/** The tenant goes by this id of the application's own. The quick starts send it events. */
const CUSTOMER = "customer_42";
const EVENT_TYPE = "order.paid";
/** A text, so that 42.50 goes out as it is written here. */
const EXAMPLE = '{"order_id":"ord_1001","amount":42.50,"currency":"EUR"}';
const EVENT = `{"tenant":"${CUSTOMER}","type":"${EVENT_TYPE}","data":${EXAMPLE}}`;
/** Lines of the log that would bury the webhooks: requests and attempts that went well. */
const SUCCESS = /"event":"(http_request|webhook_attempt)",.*"(code":"ok|result":"succeeded)"/;

class NotLocalError extends OperatorError {}

/**
 * Resolves once the service is ready.
 * @param sendsExample whether it sends the event of the printed `curl` itself, once
 * @throws OperatorError
 */
export async function runDev(host: ProcessHost, sendsExample: boolean = false): Promise<void> {
  const env = host.env();
  const config = readSettings({ ...env, PM_UNKNOWN_TYPES: env.PM_UNKNOWN_TYPES || "register" }, host);
  if (config.env !== "local") {
    throw new NotLocalError(
      "Cannot start: dev is for PM_ENV=local. Use pylota-webhooks serve, or deno task start.",
    );
  }
  let state: DevState | null = null;
  const server = await createService(
    host,
    // Receivers on this machine may be dialled: its own, and those that people write.
    { ...config, host: "127.0.0.1", allowLoopback: true },
    // The greeting below comes behind the lines before it.
    {
      before: makeReceiver(() => state?.secret ?? null, host.now, console.log),
      write: (line) => SUCCESS.test(line) || console.log(line),
    },
  );
  stopOnSignal(server, host.process);
  host.cron("sweep", "* * * * *", () => server.sweep());

  const origin = `http://127.0.0.1:${server.port}`;
  const path = driverIn(host.storage, config.store).can.file ? `${config.store}.dev.json` : null;
  const url = `${origin}${RECEIVER_PATH}`;
  state = path === null ? null : await read(path);
  if (state === null || !await points(server, state, url)) state = await prepare(server, url);
  if (path !== null) await writeFile(path, JSON.stringify(state, null, 2), { mode: PRIVATE_MODE });
  console.log(greeting(origin, state));
  if (!sendsExample) return;
  console.log("Sending that event once, as an example:");
  const { ok, answer } = await call(server, state.key, "POST", "/v1/events", parseJson(EVENT));
  if (!ok) console.log(`✗ ${answer.error.message}`);
}

async function read(path: string): Promise<DevState | null> {
  try {
    return JSON.parse(await readFile(path, "utf8"));
  } catch (error) {
    if (hasCode(error, "ENOENT")) return null;
    throw error;
  }
}

/** Lets the endpoint of an earlier start lead here. False when the store does not know it any more. */
async function points(
  server: Service,
  { key, tenant_id, webhook_id }: DevState,
  url: string,
): Promise<boolean> {
  const tenant = await call(server, key, "GET", `/v1/tenants/${CUSTOMER}`);
  if (tenant.answer.id !== tenant_id) return false;
  return (await call(server, key, "PATCH", `/v1/webhooks/${webhook_id}`, { url, enabled: true })).ok;
}

/** Makes a platform key, a tenant, an event type and an endpoint, through the same routes that people use. */
async function prepare(server: Service, url: string): Promise<DevState> {
  const { services } = server;
  const { secret: key } = await createKey(
    { ...services, pepper: services.config.keyPepper, mode: services.config.keyMode },
    { name: "development", level: "platform", permissions: [...ROLES.admin], expires_at: null },
    null,
  );
  const expect = async (method: string, path: string, body?: unknown) => {
    const { ok, answer } = await call(server, key, method, path, body);
    if (!ok) throw new Error(`${method} ${path}: ${answer.error.message}`);
    return answer;
  };
  const tenant = await expect("PUT", `/v1/tenants/${CUSTOMER}`, { name: "Customer 42" });
  await expect("PUT", `/v1/event-types/${EVENT_TYPE}`, {
    description: "An order was paid.",
    schema: { type: "object" },
    example: JSON.parse(EXAMPLE),
  });
  // The store may hold an endpoint of an earlier start whose notes are gone. Nobody knows its secret any more.
  const { data } = await expect("GET", `/v1/tenants/${tenant.id}/webhooks`);
  for (const { id, url } of data) {
    if (url.endsWith(RECEIVER_PATH)) await call(server, key, "DELETE", `/v1/webhooks/${id}`);
  }
  const webhook = await expect("POST", `/v1/tenants/${tenant.id}/webhooks`, { url, events: ["*"] });
  return { key, tenant_id: tenant.id, webhook_id: webhook.id, secret: webhook.secret };
}

async function call(server: Service, key: string, method: string, path: string, body?: unknown) {
  const headers = { authorization: `Bearer ${key}`, "content-type": "application/json" };
  const request = new Request(`http://127.0.0.1${path}`, { method, headers, body: JSON.stringify(body) });
  const response = await server.fetch(request);
  const text = await response.text();
  return { ok: response.ok, answer: text === "" ? null : JSON.parse(text) };
}

function greeting(origin: string, { key }: DevState): string {
  return `
Pylota webhooks is ready at ${origin}

For your own code (the quick starts at ${origin}/docs need these two lines):

export PYLOTA_URL=${origin}
export PYLOTA_KEY=${key}

Or send an event now,

curl -X POST ${origin}/v1/events -H 'Authorization: Bearer ${key}' -H 'Content-Type: application/json' -d '${EVENT}'

and see it arrive in this terminal, verified, at ${origin}${RECEIVER_PATH}
The console is at ${origin}/console: sign in with the key.
`;
}
