/**
 * For each row of `/api/v1` a request that succeeds for whoever reaches what it names. A new row needs an entry here
 * only if it requires a body, or has a new parameter.
 */
import assert from "node:assert/strict";
import type { Route } from "../../../../routes/server/table.ts";
import { type Json, URL_OK } from "../../api/support.ts";
import { type Good, nameOf } from "../../api/things.ts";

export const APP = "/api/v1/app/{tenant_id}",
  ENDPOINT = `${APP}/endpoint/{endpoint_id}`,
  MSG = `${APP}/msg/{msg_id}`;

const BODIES: Record<string, (now: number) => Json> = {
  "POST /api/v1/app": () => ({ name: "New" }),
  "PUT /api/v1/app/{app_id}": () => ({ name: "Renamed" }),
  [`POST ${APP}/endpoint`]: () => ({ url: URL_OK }),
  [`PUT ${ENDPOINT}`]: () => ({ url: URL_OK }),
  [`PUT ${ENDPOINT}/headers`]: () => ({ headers: { "x-a": "1" } }),
  [`POST ${ENDPOINT}/send-example`]: () => ({ eventType: "svix.ping" }),
  [`POST ${ENDPOINT}/recover`]: (now) => ({ since: new Date(now).toISOString() }),
  [`POST ${APP}/msg`]: () => ({ eventType: "order.sent", payload: {} }),
  "POST /api/v1/event-type": () => ({ name: "order.created", description: "" }),
  "PUT /api/v1/event-type/{name}": () => ({ description: "" }),
  "POST /api/v1/event-type/import/openapi": () => ({
    specRaw: "webhooks:\n  order.imported:\n    post: {}\n",
  }),
};

/** @param names by the name of the parameter */
export function svixRequest(row: Route, names: Record<string, string | undefined>, now: number): Good {
  const path = row.path.replace(/\{(\w+)\}/g, (_, param: string) => {
    const name = names[param === "app_id" ? "tenant_id" : param];
    assert.ok(name !== undefined, `say what {${param}} of ${nameOf(row)} is`);
    return name;
  });
  const hasBody = row.method !== "GET" && row.method !== "DELETE";
  return { method: row.method, path, ...hasBody && { body: BODIES[nameOf(row)]?.(now) ?? {} } };
}
