/** What each role may do according to `expected.txt`, and the ways to act in a role. */
import assert from "node:assert/strict";
import type { Role } from "../../../../actors/accounts/keys/roles.ts";
import { rowsOf } from "../../../routes/server/isolation/watched_api.ts";
import type { Api, Json } from "../../../routes/api/support.ts";
import { signedIn, Visitor } from "../../../routes/console/support.ts";
import { signedInPerson } from "../../../lib/oidc/person.ts";
import { succeeded } from "../../../routes/svix/support/api.ts";

/** By `"GET /v1/tenants"`. */
export const WEAKEST_ROLE: ReadonlyMap<string, string> = new Map(
  Deno.readTextFileSync(new URL("expected.txt", import.meta.url)).trim().split("\n").slice(1).flatMap(
    (line) => {
      const [path, ...methods] = line.split(" ");
      return methods.map((one) => one.split(":")).map(([method, role]) =>
        [`${method} ${path}`, role!] as const
      );
    },
  ),
);

export const nameOf = (row: { method: string; path: string }): string => `${row.method} ${row.path}`;

const ORDER = ["anyone", "viewer", "support", "admin"];

export function isAllowed(role: Role, name: string): boolean {
  const weakest = ORDER.indexOf(WEAKEST_ROLE.get(name) ?? "");
  assert.ok(weakest >= 0, `say in tests/actors/accounts/roles/expected.txt who may use ${name}`);
  return ORDER.indexOf(role) >= weakest;
}

/** @param scope the level and its id */
export async function keyOf(api: Api, role: Role, scope: Json = { level: "platform" }): Promise<string> {
  const { secret: key } = await api.key(), body = { name: role, role, ...scope };
  return succeeded(await api.call("POST", "/v1/keys", { key, body }), 201).secret;
}

/** The ways into the console. */
export const ENTRANCES = {
  key: async (api, role) => await signedIn(api, await keyOf(api, role)),
  person: (api, role) => signedInPerson(api, role),
  /** The strongest link that the role gets. A viewer creates none, so a read-only link stands in. */
  async portal(api, role, tenant) {
    const key = await keyOf(api, role === "viewer" ? "support" : role), visitor = new Visitor(api);
    const body = { mode: role === "viewer" ? "read" : "manage" };
    await visitor.enter(
      succeeded(await api.call("POST", `/v1/tenants/${tenant}/portal-links`, { key, body }), 201).url,
    );
    return visitor;
  },
} satisfies Record<string, (api: Api, role: Role, tenant: string) => Promise<Visitor>>;

/** Asserts that a request to a watched API neither writes nor dials. */
export async function withoutEffect<T>(api: Api, what: string, request: () => Promise<T>): Promise<T> {
  await api.idle();
  const rows = await rowsOf(api), dialled = api.dialled.length, response = await request();
  await api.idle();
  assert.equal(await rowsOf(api), rows, `${what} writes`);
  assert.equal(api.dialled.length, dialled, `${what} dials`);
  return response;
}
