/** Gives `dev` its key, example type and endpoints. What an earlier start created on the same store is used again. */
import { readFile, writeFile } from "node:fs/promises";
import { DEV_RECEIVER_ID } from "../../actors/accounts/endpoints/declared/declaration.ts";
import { createKey } from "../../actors/accounts/keys/api_keys.ts";
import { DEV_KEY } from "../../actors/accounts/secrets/trial_remains.ts";
import { OperatorError } from "../../lib/errors.ts";
import { hasCode, PRIVATE_MODE } from "../../runtimes/shared/files.ts";
import type { Service } from "../../service/create_service.ts";
import type { Json } from "../api.ts";

/** The quick starts send events to this tenant. */
export const CUSTOMER = "customer_42";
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
  /** Both endpoints sign with it. */
  secret: string;
  /** This endpoint gets the events of every tenant. */
  platform_webhook_id?: string;
  tenant_id?: string;
  /** The example tenant also has an endpoint of its own, so that its portal shows deliveries. */
  webhook_id?: string;
}

interface Plan {
  receiverUrl: string;
  statePath: string | null;
  hasExampleType: boolean;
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

  async putIfMissing(path: string, body: unknown): Promise<Json> {
    const { ok, json } = await this.call("GET", path);
    return ok ? json : await this.expect("PUT", path, body);
  }
}

/** @throws DevError */
export async function prepare(server: Service, plan: Plan): Promise<DevState> {
  const { statePath, receiverUrl: url } = plan,
    earlier = statePath === null ? null : await readState(statePath);
  const isKnown = earlier !== null &&
    (await new LocalApi(server, earlier.key).call("GET", "/v1/webhooks")).ok;
  const api = new LocalApi(server, isKnown ? earlier.key : await newKey(server));
  const secret = earlier?.secret ?? `whsec_${server.services.random.bytes(32).toBase64()}`;
  const state: DevState = { ...earlier, key: api.key, secret };
  state.platform_webhook_id = await connect(api, "/v1/webhooks", state.platform_webhook_id, {
    url: `${url}?tenants=all`,
    secret,
    external_id: DEV_RECEIVER_ID,
    ordering: "owner",
    description: "Development receiver",
  });
  if (plan.hasExampleTenant) {
    const path = `/v1/tenants/${CUSTOMER}`;
    state.tenant_id = (await api.putIfMissing(path, { name: "Customer 42" })).id;
    state.webhook_id = await connect(api, `${path}/webhooks`, state.webhook_id, { url, secret });
  }
  if (statePath !== null) await writeFile(statePath, JSON.stringify(state, null, 2), { mode: PRIVATE_MODE });

  if (plan.hasExampleType && !isKnown) {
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
  const { secret } = await createKey(services, DEV_KEY, null);
  return secret;
}

/**
 * Points the endpoint of an earlier start at `body.url`, or creates one. An endpoint whose secret is lost is deleted.
 * @param path the endpoints of the platform or of a tenant
 * @returns the endpoint's id
 */
async function connect(
  api: LocalApi,
  path: string,
  knownId: string | undefined,
  body: Json,
): Promise<string> {
  const patch = { url: body.url, enabled: true };
  if (knownId && (await api.call("PATCH", `/v1/webhooks/${knownId}`, patch)).ok) return knownId;
  const { pathname, search } = new URL(body.url);
  for (const { id, url } of (await api.expect("GET", `${path}?limit=100`)).data) {
    if (url?.endsWith(pathname + search)) await api.expect("DELETE", `/v1/webhooks/${id}`);
  }
  return (await api.expect("POST", path, { ...body, events: ["*"] })).id;
}
