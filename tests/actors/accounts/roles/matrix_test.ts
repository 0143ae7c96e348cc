/** Each role against every route of `/v1` and `/api/v1`, and every page and form. A refusal has no effect. */
import assert from "node:assert/strict";
import { type Role, ROLE_NAMES } from "../../../../actors/accounts/keys/roles.ts";
import { consoleRows } from "../../../../routes/console/rows.ts";
import { svixRoutes } from "../../../../routes/svix/all.ts";
import { createApplication, SVIX_ON } from "../../../routes/server/isolation/svix_applications.ts";
import { withWatchedApi } from "../../../routes/server/isolation/watched_api.ts";
import { type Api, withApi } from "../../../routes/api/support.ts";
import { goodRequest, things } from "../../../routes/api/things.ts";
import { signedInPerson } from "../../../lib/oidc/person.ts";
import { svixRequest } from "../../../routes/svix/support/requests.ts";
import { ENTRANCES, isAllowed, keyOf, nameOf, WEAKEST_ROLE, withoutEffect } from "./support.ts";
import { sized } from "../../../support/sizes.ts";

/** A change that support may make. `limits_test.ts` tries the other fields. */
const OPERATING: Record<string, unknown> = {
  "PATCH /v1/webhooks/{webhook_id}": { paused: false },
  "PATCH /api/v1/app/{tenant_id}/endpoint/{endpoint_id}": { disabled: false },
};

/** What no customer gets, whoever created their token or link. */
const NOT_FOR_TOKENS =
  /\/app$|^(PUT|PATCH|DELETE) \S+\/app\/\{\w+\}$|^POST \S+\/msg$|\/content$|-access\/|expire-all|background-task|^(?!GET).*event-type/;
const NOT_FOR_LINKS =
  /\/(dead-letters|outboxes|system|sources|tenant|keys|team|audit|eras|access|branding|portal)|\{scope\}\/(settings|delete|events\/rejected)|event-types\/(new|edit|delete)|^POST .*event-types/;

interface Case {
  name: string;
  isOpen: boolean;
  /** Whether the status is right. Default: 2xx if it is open, else 403. */
  accepts?: ((status: number) => boolean) | undefined;
  send(): Promise<{ status: number; text: string }>;
}

/** Refusals come first, then reads, and last what removes a thing that other requests name. */
function rankOf({ name, isOpen }: Case): number {
  if (!isOpen) return 0;
  if (/logout|sign-out/.test(name)) return 2_000;
  return name.startsWith("GET") ? 1 : /^DELETE|\/delete$/.test(name) ? 1_000 - name.length : 2;
}

async function check(api: Api, role: Role, cases: Case[], secrets: string[] = []): Promise<void> {
  const wrong: string[] = [];
  for (const { name, isOpen, accepts, send } of cases.toSorted((a, b) => rankOf(a) - rankOf(b))) {
    const { status, text } = await (isOpen ? send() : withoutEffect(api, name, send));
    if (!(accepts?.(status) ?? (isOpen ? status < 300 : status === 403))) wrong.push(`${name}: ${status}`);
    if (role !== "admin" && secrets.some((one) => text.includes(one))) wrong.push(`${name} shows a secret`);
  }
  assert.deepEqual(wrong, []);
}

/** One of everything. The endpoint has a secret, a header and a token, and its tenant lets admins read them. */
async function withSecrets(api: Api): Promise<{ ids: Record<string, string>; secrets: string[] }> {
  const { ids, keys } = await things(api), key = keys.platform!, path = `/v1/webhooks/${ids.webhook_id}`;
  const body = {
    headers: { "x-plan": "the-header-value" },
    auth: { type: "bearer", token: "the-bearer-token" },
  };
  assert.equal((await api.call("PATCH", path, { key, body })).status, 200);
  const { secret } = (await api.call("GET", `${path}/secret`, { key })).body;
  const { id: operator_id } = await signedInPerson(api, "viewer", {
    name: "Colleague",
    email: "colleague@example.com",
  });
  return { ids: { ...ids, operator_id }, secrets: [secret, body.headers["x-plan"], body.auth.token] };
}

Deno.test(
  "roles: the expected list names exactly the routes that exist",
  withApi((api) => {
    const guarded = api.rows.filter(({ path, permission }) =>
      path.includes("/v1/") || permission !== "public"
    );
    const names = new Set([...guarded, ...consoleRows].map(nameOf));
    assert.deepEqual([...names.symmetricDifference(WEAKEST_ROLE)], []);
    return Promise.resolve();
  }, SVIX_ON),
);

for (const [nth, role] of ROLE_NAMES.entries()) {
  Deno.test(
    `role matrix: ${role} on /v1`,
    withWatchedApi(async (api) => {
      const { ids, secrets } = await withSecrets(api), key = await keyOf(api, role);
      const cases = api.rows.filter((row) => !row.dialect && WEAKEST_ROLE.has(nameOf(row))).map(
        async (row): Promise<Case> => {
          const name = nameOf(row), { method, path, body } = await goodRequest(row, ids);
          // An earlier change may have removed the thing, or changed its state.
          const mayConflict = role === "admin" && method !== "GET" ||
            role === "support" && name.endsWith("/recoveries");
          return {
            name,
            isOpen: isAllowed(role, name),
            accepts: mayConflict ? (status) => status < 300 || [404, 409].includes(status) : undefined,
            send: () => api.call(method, path, { key, body: OPERATING[name] ?? body }),
          };
        },
      );
      await check(api, role, await Promise.all(cases), secrets);
    }, SVIX_ON),
  );

  for (const isToken of [false, true]) {
    Deno.test(
      `role matrix: ${role} on /api/v1, by ${isToken ? "an application token" : "key"}`,
      withWatchedApi(async (api) => {
        const { forms: [ids], secrets, tokens } = await createApplication(
          api,
          (await api.key()).secret,
          "shop",
        );
        let key = await keyOf(api, role);
        await api.call("PUT", `/v1/event-types/${ids.name}`, { key: (await api.key()).secret });
        if (isToken && role === "viewer") key = tokens["read-only"];
        else if (isToken) {
          key = (await api.call("POST", "/api/v1/auth/app-portal-access/shop", { key, body: {} })).body.token;
        }
        const cases = svixRoutes.map((row): Case => {
          const name = nameOf(row),
            names = "attempt_id" in row.params ? { ...ids, msg_id: ids.attempted_msg_id } : ids;
          const { method, path, body } = svixRequest(row, names, api.now);
          return {
            name,
            isOpen: isAllowed(role, name) && !(isToken ? NOT_FOR_TOKENS : /logout/).test(name),
            send: () => api.call(method, path, { key, body: OPERATING[name] ?? body }),
          };
        });
        await check(api, role, cases, secrets);
      }, SVIX_ON),
    );
  }

  const entrances = Object.entries(ENTRANCES);
  for (const [entrance, enter] of sized([entrances[nth % entrances.length]!], entrances)) {
    Deno.test(
      `role matrix: ${role} on every page and form, by ${entrance}`,
      withWatchedApi(async (api) => {
        const { ids, secrets } = await withSecrets(api), visitor = await enter(api, role, ids.tenant_id!);
        const cases = consoleRows.map((row): Case => {
          const name = nameOf(row),
            scope = /branding|portal-options/.test(name) ? "platform" : ids.tenant_id!;
          const path = row.path.replace(
            /\{(\w+)\}/g,
            (_, param) => ({ ...ids, scope } as typeof ids)[param]!,
          );
          const isWithheld = entrance === "portal" && NOT_FOR_LINKS.test(name),
            isOpen = isAllowed(role, name) && !isWithheld;
          // The forms are empty, so they may be refused for their content. `crawl_system_test.ts` fills them in.
          const statuses = isOpen
            ? row.method === "GET" ? [200, 303] : [200, 201, 303, 400, 404, 409]
            : isWithheld
            ? [403, 404]
            : [403];
          return {
            name,
            isOpen,
            accepts: (status) => statuses.includes(status),
            send: () => row.method === "GET" ? visitor.get(path) : visitor.post(path),
          };
        });
        await check(api, role, cases, secrets);
      }, SVIX_ON),
    );
  }
}
