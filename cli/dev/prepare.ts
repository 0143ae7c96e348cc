/** Gives `dev` its key, event types and endpoint. What an earlier start created on the same store is used again. */
import { readFile, writeFile } from "node:fs/promises";
import { createKey } from "../../actors/accounts/keys/api_keys.ts";
import { ROLES } from "../../actors/accounts/keys/roles.ts";
import { OperatorError } from "../../lib/errors.ts";
import { hasCode, PRIVATE_MODE } from "../../runtimes/shared/files.ts";
import type { Service } from "../../service/create_service.ts";
import { type Json, segment } from "../api.ts";
import type { Definitions } from "../types/definition.ts";
import { RECEIVER_PATH } from "./receiver.ts";

/** The quick starts send events to this tenant. */
const CUSTOMER = "customer_42";
const EVENT_TYPE = "order.paid";
/** A text, so that 42.50 goes out as it is written here. */
const EXAMPLE_DATA = '{"order_id":"ord_1001","amount":42.50,"currency":"EUR"}';
export const EXAMPLE_EVENT = `{"tenant":"${CUSTOMER}","type":"${EVENT_TYPE}","data":${EXAMPLE_DATA}}`;

export class DevError extends OperatorError {
  override name = "DevError";
}

/** It is kept beside a store that is a file (mode 0600). */
export interface DevState {
  key: string;
  webhook_id: string;
  secret: string;
}

interface Plan {
  receiverUrl: string;
  statePath: string | null;
  /** They take the place of the example's type. */
  types: Definitions | undefined;
  hasExampleTenant: boolean;
}

/** Calls the routes that people use, without a socket. */
export class LocalApi {
  constructor(private readonly server: Pick<Service, "fetch">, readonly key: string) {}

  async call(method: string, path: string, body?: unknown): Promise<{ ok: boolean; json: Json }> {
    const headers = { authorization: `Bearer ${this.key}`, "content-type": "application/json" };
    const request = new Request(`http://127.0.0.1${path}`, { method, headers, body: JSON.stringify(body) });
    const response = await this.server.fetch(request), text = await response.text();
    return { ok: response.ok, json: text === "" ? null : JSON.parse(text) };
  }

  /** @throws DevError */
  async expect(method: string, path: string, body?: unknown): Promise<Json> {
    const { ok, json } = await this.call(method, path, body);
    if (!ok) throw new DevError(`${method} ${path}: ${json.error.message} ${json.error.fix}`);
    return json;
  }

  async putIfMissing(path: string, body: unknown): Promise<void> {
    if (!(await this.call("GET", path)).ok) await this.expect("PUT", path, body);
  }
}

/** @throws DevError */
export async function prepare(server: Service, plan: Plan): Promise<DevState> {
  const { statePath, types } = plan, earlier = statePath === null ? null : await readState(statePath);
  const isKnown = earlier !== null &&
    (await new LocalApi(server, earlier.key).call("GET", "/v1/webhooks")).ok;
  const api = new LocalApi(server, isKnown ? earlier.key : await newKey(server));
  const state = await connectReceiver(api, plan.receiverUrl, earlier);
  if (statePath !== null) await writeFile(statePath, JSON.stringify(state, null, 2), { mode: PRIVATE_MODE });

  if (plan.hasExampleTenant) await api.putIfMissing(`/v1/tenants/${CUSTOMER}`, { name: "Customer 42" });
  for (const [name, type] of types ?? []) await api.expect("PUT", `/v1/event-types/${segment(name)}`, type);
  if (types === undefined && !isKnown) {
    await api.putIfMissing(`/v1/event-types/${EVENT_TYPE}`, {
      description: "An order was paid.",
      schema: { type: "object" },
      example: JSON.parse(EXAMPLE_DATA),
    });
  }
  return state;
}

async function readState(path: string): Promise<DevState | null> {
  try {
    return JSON.parse(await readFile(path, "utf8"));
  } catch (error) {
    if (hasCode(error, "ENOENT") || error instanceof SyntaxError) return null;
    throw error;
  }
}

async function newKey({ services }: Service): Promise<string> {
  const { secret } = await createKey(
    { ...services, pepper: services.config.keyPepper, mode: services.config.keyMode },
    {
      name: "development",
      level: "platform",
      permissions: [...ROLES.admin, "tenants:create"],
      expires_at: null,
    },
    null,
  );
  return secret;
}

/**
 * Leaves one endpoint that leads to the receiver. It belongs to the platform, so it gets every tenant's events. Others
 * are deleted: one whose secret is lost, and the tenant's endpoint that releases up to 0.11.0 created.
 */
async function connectReceiver(api: LocalApi, url: string, earlier: DevState | null): Promise<DevState> {
  const listed = async (path: string): Promise<Json[]> =>
    (await api.call("GET", `${path}?limit=100`)).json.data ?? [];
  const ofPlatform = await listed("/v1/webhooks"),
    kept = ofPlatform.find(({ id }) => id === earlier?.webhook_id);
  if (earlier !== null && kept !== undefined) {
    await api.expect("PATCH", `/v1/webhooks/${kept.id}`, { url, enabled: true });
    return { ...earlier, key: api.key };
  }
  for (const old of [...ofPlatform, ...await listed(`/v1/tenants/${CUSTOMER}/webhooks`)]) {
    if (old.url?.endsWith(RECEIVER_PATH)) await api.expect("DELETE", `/v1/webhooks/${old.id}`);
  }
  const { id, secret } = await api.expect("POST", "/v1/webhooks", {
    url,
    events: ["*"],
    ordering: "owner",
    description: "Development receiver",
  });
  return { key: api.key, webhook_id: id, secret };
}
