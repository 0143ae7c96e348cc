/** A handler gets only the services that its row states. `deno task check` type-checks this file, and nothing runs it. */
import { createPartner, type TenancyDeps } from "../../../actors/accounts/tenants/tenancy.ts";
import { type Route, route, type Uses } from "../../../routes/server/table.ts";

const row = {
  method: "GET",
  path: "/x",
  permission: "public",
  scope: "any",
  summary: "X.",
  status: 200,
} as const;

export const byName: Route<Uses<"now">>[] = [
  route({ ...row, handler: ({ services }) => ({ body: services.now() }) }),
  // @ts-expect-error: it has not stated `ids`
  route({ ...row, handler: ({ services }) => ({ body: services.ids.ulid() }) }),
  // @ts-expect-error: nor what this actor needs
  route({ ...row, handler: ({ services }) => ({ body: createPartner(services, "a", null) }) }),
  // @ts-expect-error: a handler's own annotation widens nothing
  route({ ...row, handler: ({ services }: { services: Uses<"ids"> }) => ({ body: services.ids.ulid() }) }),
];

export const byActor: Route<TenancyDeps>[] = [
  route({ ...row, handler: ({ services }) => ({ body: createPartner(services, "a", null) }) }),
];

export const unstated: Route[] = [
  // @ts-expect-error: a row that states nothing gets nothing
  route({ ...row, handler: ({ services }) => ({ body: services.now() }) }),
];

export const notProvided: Route<{ oracle(): number }>[] = [
  // @ts-expect-error: the server has no such service
  route({ ...row, handler: ({ services }) => ({ body: services.oracle() }) }),
];
