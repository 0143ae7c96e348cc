/** Applications with one of everything that a path of `/api/v1` can name, and each kind of caller of theirs. */
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { SVIX_POLICY } from "../../../../actors/accounts/tenants/policy.ts";
import { svixIdOf } from "../../../../lib/svix/ids.ts";
import { eventually } from "../../../support/within.ts";
import { succeeded } from "../../svix/support/api.ts";
import { type Api, type ApiOptions, type Json, URL_OK } from "../../api/support.ts";

const JWT_SECRET = "the secret of HS256 tokens";

export const SVIX_ON: ApiOptions = {
  svixApi: true,
  svixJwtSecret: JWT_SECRET,
  rates: { eventsPerSecond: 0, eventBytesPerSecond: 0, requestsPerMinute: 0, tenantRequestsPerMinute: 0 },
};

export const TOKEN_KINDS = ["managing", "read-only", "HS256"] as const;

/** By the name of the parameter. */
export type Names = Record<string, string>;

export interface Application {
  /** Its things by Svix's form of our ids, by our ids, by uid and by imported id. */
  forms: [svix: Names, own: Names, uid: Names, imported: Names];
  tokens: Record<typeof TOKEN_KINDS[number], string>;
  /** The endpoint's signing secret and the value of its header. */
  secrets: string[];
  /** Is in all its text. */
  marker: string;
}

function jwtOf(application: string): string {
  const signed = [{ alg: "HS256", typ: "JWT" }, { org: "org_1", sub: application }]
    .map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
  return `${signed}.${createHmac("sha256", JWT_SECRET).update(signed).digest("base64url")}`;
}

/** @param key a platform key. @param word of lower-case letters, not part of any other text */
export async function createApplication(api: Api, key: string, word: string): Promise<Application> {
  const call = async (status: number, method: string, path: string, body?: Json): Promise<Json> =>
    succeeded(await api.call(method, path, { key, body }), status);
  const importedId = (prefix: string): string => `${prefix}_${word.padStart(27, "2")}`;
  const header = `${word}-header-value`, name = `${word}.paid`;
  const tenant = await call(201, "PUT", `/v1/tenants/${word}`, {
    name: word,
    svix_id: importedId("app"),
    policy: SVIX_POLICY,
  });
  await call(201, "PUT", `/v1/tenants/${word}/event-types/${name}`, { schema: true, example: {} });
  const endpoint = await call(201, "POST", `/v1/tenants/${word}/webhooks`, {
    url: `${URL_OK}/${word}`,
    events: ["*"],
    external_id: `${word}-endpoint`,
    svix_id: importedId("ep"),
    headers: { "x-token": header },
  });
  const app = `/api/v1/app/${word}`, ep = `${app}/endpoint/${endpoint.id}`;
  const since = new Date(api.now).toISOString(), task = await call(202, "POST", `${ep}/recover`, { since });
  await eventually(
    "the recovery ends",
    async () => (await call(200, "GET", `/api/v1/background-task/${task.id}`)).status === "finished",
  );
  const eventId = `${word}-message`;
  const message = await call(202, "POST", `${app}/msg`, { eventType: name, eventId, payload: { word } });
  // No pump runs, so only a test has an attempt.
  const test = await call(202, "POST", `${ep}/send-example`, { eventType: name });
  const [attempt] = (await call(200, "GET", `${app}/attempt/msg/${test.id}`)).data;
  const tokenOf = async (readOnly: boolean): Promise<string> =>
    (await call(200, "POST", `/api/v1/auth/app-portal-access/${word}`, { readOnly })).token;
  const svix = {
    tenant_id: svixIdOf("app", tenant.id),
    endpoint_id: svixIdOf("ep", endpoint.id),
    msg_id: message.id,
    attempted_msg_id: test.id,
    attempt_id: attempt.id,
    task_id: task.id,
    name,
  };
  const ownId = (prefix: string, id: string): string => `${prefix}_${id.slice(-26)}`;
  return {
    forms: [
      svix,
      {
        ...svix,
        tenant_id: tenant.id,
        endpoint_id: endpoint.id,
        msg_id: ownId("evt", message.id),
        attempt_id: ownId("dlv", attempt.id),
      },
      { ...svix, tenant_id: word, endpoint_id: `${word}-endpoint`, msg_id: eventId },
      { ...svix, tenant_id: importedId("app"), endpoint_id: importedId("ep") },
    ],
    tokens: {
      managing: await tokenOf(false),
      "read-only": await tokenOf(true),
      HS256: jwtOf(importedId("app")),
    },
    secrets: [endpoint.secret, header],
    marker: word,
  };
}
