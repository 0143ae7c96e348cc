/** The row that sends a type's example, or a given payload, to one endpoint, as a test delivery: one attempt, within the request. */
import * as z from "zod";
import { typeSeen } from "../../../actors/event_types/seen_types.ts";
import {
  documented,
  exampleIn,
  versionsOf,
  type VersionView,
} from "../../../actors/event_types/documented.ts";
import { isShownTo } from "../../../actors/event_types/labels.ts";
import { invalidRequest, notFound } from "../../../lib/errors.ts";
import { elementsOf, JsonText, membersOf, readJson } from "../../../lib/json/json.ts";
import { cuttingMs } from "../../../lib/json/large.ts";
import { PIECE_MS } from "../../../lib/limits.ts";
import type { StoredType } from "../../../lib/store/events/type_row.ts";
import { audit, type AuditDeps } from "../../api/deliveries.ts";
import type { Route, Uses } from "../../server/table.ts";
import { demandOfCaller } from "../auth/refusals.ts";
import { renamingFields, svixError } from "../dialect/errors.ts";
import { svixRoute } from "../dialect/route.ts";
import { messageShown, showMessage, showPayload } from "../messages/show.ts";
import { endpointOf, ONE_ENDPOINT, scopeOfApp } from "./find.ts";
import { typeName } from "./input.ts";
import type { WriteContext } from "./write.ts";
import { rankAt } from "../../../lib/events/payload_versions.ts";
import { readVersions } from "../../../lib/store/events/version_list.ts";

/** Svix's API has this type without anybody registering it. */
const PING = { type: "svix.ping", data: '{"success":true}' };

/** One of the schema's `examples`, else the single example. Null if there is neither. */
function exampleOf(schemaText: string, exampleText: string, index: number): JsonText | null {
  const listed = membersOf(new JsonText(schemaText, {}))?.get("examples")?.text;
  const examples = listed?.startsWith("[") ? elementsOf(new JsonText(listed, []))! : [];
  if (index < examples.length) return readJson(examples[index]!.text);
  if (examples.length > 0) {
    throw invalidRequest([{ path: "exampleIndex", message: `must be less than ${examples.length}` }]);
  }
  return exampleText === "null" ? null : readJson(exampleText);
}

/** From the type as it is documented, else from the latest version that has any. Its numbers keep their digits. */
function exampleAt(type: StoredType, index: number, view: VersionView): JsonText {
  const { schemaText, exampleText } = documented(type, view);
  const current = exampleOf(schemaText, exampleText, index);
  if (current !== null) return current;
  for (const [name, schema] of versionsOf(type)) {
    if (view.listed.some((version) => version.name === name)) continue; // another payload version's
    const example = schema.startsWith("{") ? exampleOf(schema, exampleIn(schema), index) : null;
    if (example !== null) return example;
  }
  throw svixError(
    400,
    "invalid_scheme",
    'Cannot send an example: the event type has none. Add "examples" to its schema.',
  );
}

/** @throws ApiError 400, 404 */
async function exampleData(
  ctx: Omit<WriteContext, "services"> & { services: Uses<"kv"> },
  type: string,
  index: number,
  rank: number,
  given: JsonText | undefined,
): Promise<JsonText> {
  if (type === PING.type) return given ?? readJson(PING.data);
  const seen = await typeSeen(ctx.services.kv, scopeOfApp(ctx.tenant), type);
  if (seen === null || !isShownTo(ctx.key, seen.row)) throw notFound("event_type");
  if (given !== undefined) return given;
  const listed = await readVersions(ctx.services.kv);
  return await ctx.budget.run(PIECE_MS, () => exampleAt(seen.row, index, { listed, rank }));
}

/** The request's `payload` as it was written. @throws ApiError 400, 403 */
async function givenPayload(
  { json, key, budget }: Pick<WriteContext, "key" | "budget"> & { json: JsonText | null },
): Promise<JsonText | undefined> {
  const payload = await budget.run(cuttingMs(json!.parsedChars), () => membersOf(json!)!.get("payload"));
  if (payload === undefined || payload.text === "null") return undefined;
  if (!payload.text.startsWith("{")) {
    throw invalidRequest([{ path: "payload", message: "must be an object" }]);
  }
  // Signing any payload is as powerful as knowing the secret.
  demandOfCaller(key, "webhooks:manage");
  return payload;
}

export const exampleRoutes: Route<AuditDeps & Uses<"deliveries">>[] = [
  svixRoute({
    ...ONE_ENDPOINT,
    method: "POST",
    path: "/api/v1/app/{tenant_id}/endpoint/{endpoint_id}/send-example",
    permission: "webhooks:operate",
    summary:
      "Send an event type's example to the endpoint once. A `payload` in its place needs webhooks:manage.",
    payloads: { level: 1, keys: ["payload"] },
    body: z.object({
      eventType: typeName,
      exampleIndex: z.int().min(0).nullish(),
      /** `givenPayload` reads it from the request's text. */
      payload: z.unknown().optional().meta({ type: "object" }),
    }),
    response: messageShown,
    status: 202,
    handler: async (ctx) => {
      const { services, body: { eventType: type, exampleIndex } } = ctx, endpoint = await endpointOf(ctx);
      const data = await exampleData(ctx, type, exampleIndex ?? 0, rankAt(endpoint), await givenPayload(ctx));
      const extra = await audit(services, "webhook.tested", endpoint, ctx.key);
      const { row } = await renamingFields(
        { data: "payload" },
        () => services.deliveries.test(endpoint.id, extra, { type, data, asMessage: true }),
      );
      const head = { id: row.event_id, type, at: row.created_at };
      return { body: showMessage(head, null, showPayload(data.text, undefined)) };
    },
  }),
];
