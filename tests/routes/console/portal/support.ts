/** Customers who came through a portal link. */
import assert from "node:assert/strict";
import type { Api, Json } from "../../api/support.ts";
import { type Got, Visitor } from "../support.ts";

/** The service's name, except in the default `source` that a customer's EventBridge rule must match. */
export const SERVICE_NAME = /pylota(?!\.webhooks)/i;

export async function link(
  api: Api,
  key: string,
  tenant: string,
  body: Json = { mode: "manage" },
): Promise<{ id: string; url: string; expires_at: string }> {
  const response = await api.call("POST", `/v1/tenants/${tenant}/portal-links`, { key, body });
  assert.equal(response.status, 201, response.text);
  return response.body;
}

export async function customerOf(api: Api, key: string, tenant: string): Promise<Visitor> {
  const visitor = new Visitor(api);
  await visitor.enter((await link(api, key, tenant)).url);
  return visitor;
}

export const ancestors = ({ headers }: Got): string =>
  /frame-ancestors ([^;]*)/.exec(headers.get("content-security-policy")!)![1]!;
