/** The rows of `/v1/import-records`, which only `pylota-webhooks import svix` calls. */
import { Buffer } from "node:buffer";
import * as z from "zod";
import { scopeOf } from "../../../actors/accounts/model/reach.ts";
import {
  listImportRecords,
  type RecordDeps,
  saveImportRecord,
} from "../../../actors/accounts/tenants/imports/records.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { type ScopeName, scopeName } from "../../../lib/store/rows/tenants.ts";
import { page, type PageDeps } from "../../server/cursor.ts";
import { listOf, listQuery, text } from "../../server/schemas.ts";
import { scopeDenied } from "../../server/scope.ts";
import { type Route, route } from "../../server/table.ts";

const MAX_NAME_CHARS = 300;
/** As JSON. Sealed, it still fits one value of the store. */
const MAX_DIGESTS_BYTES = 45_000;

const name = text(MAX_NAME_CHARS).meta({
  description: "The kind of object and its id in Svix: `endpoint:ep_…`.",
});
const digests = z.record(z.string(), z.string()).meta({
  description: "For each field, a digest of its value in Svix at the last import.",
});
const fits = (input: unknown): boolean =>
  Buffer.byteLength(JSON.stringify(input ?? null)) <= MAX_DIGESTS_BYTES;

function importerOf(key: KeyRow): ScopeName {
  const scope = scopeOf(key);
  if (scope.level === "tenant") throw scopeDenied("it needs a platform or partner key");
  return scopeName(scope);
}

const common = {
  path: "/v1/import-records",
  permission: "tenants:manage",
  scope: { by: "caller" },
} as const;

export const importRecordRoutes: Route<RecordDeps & PageDeps>[] = [
  route({
    ...common,
    method: "GET",
    summary:
      "List what `pylota-webhooks import svix` has recorded for the platform, or for the calling key's partner.",
    query: listQuery,
    response: listOf(z.object({ name, digests: digests.nullable() })),
    status: 200,
    handler: async (ctx) => ({
      body: await page(ctx, { list: listImportRecords(ctx.services, importerOf(ctx.key)) }),
    }),
  }),
  route({
    ...common,
    method: "PUT",
    summary:
      "Replace one record of `pylota-webhooks import svix`, by which its next run keeps what was changed here.",
    body: z.strictObject({
      name,
      // The size is checked first: one error for each of 100,000 fields would block the event loop (L1).
      digests: z.preprocess((input, context) => {
        if (fits(input)) return input;
        context.issues.push({ code: "custom", message: `must be at most ${MAX_DIGESTS_BYTES} bytes`, input });
        return {};
      }, digests),
    }),
    status: 204,
    handler: async ({ body, key, services }) => {
      await saveImportRecord(services, importerOf(key), body);
      return {};
    },
  }),
];
