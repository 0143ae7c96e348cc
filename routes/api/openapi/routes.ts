/** Serves the two OpenAPI documents. Each is built on its first request. */
import { loadCode, loadOnce } from "../../../lib/runtime/loading.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import { keep, type Kept, PUBLIC } from "../../server/kept.ts";
import { JSON_TYPE } from "../../server/stages/render.ts";
import { type Route, route } from "../../server/table.ts";
import type { Document, DocumentNeeds, OpenApi } from "./document.ts";
import type { Json } from "./json_schema.ts";

type Derive = (full: OpenApi, turn: () => Promise<void>) => Json | Promise<Json>;

export function openApiRoutes(document: Document): Route[] {
  function documentRoute(path: string, summary: string, load: () => Promise<Derive>): Route<DocumentNeeds> {
    const kept = loadOnce(async (services: DocumentNeeds): Promise<Kept> => {
      const derive = await loadCode("code/openapi", load());
      const derived = await derive(await document(services), () => pause(0, services.timers));
      return await keep(JSON_TYPE, JSON.stringify(derived), PUBLIC);
    });
    return route({
      method: "GET",
      path,
      permission: "public",
      scope: "any",
      summary,
      tag: "openapi.json",
      produces: ["application/json"],
      status: 200,
      cached: true,
      handler: async ({ services }) => ({ kept: await kept(services) }),
    });
  }
  return [
    documentRoute(
      "/openapi.json",
      "The whole API as OpenAPI 3.1.",
      async () => (await import("./published.ts")).publishedDocument,
    ),
    documentRoute(
      "/openapi-webhooks.json",
      "The webhook API as OpenAPI 3.0, for client generators.",
      async () => (await import("./for_generators.ts")).documentForGenerators,
    ),
  ];
}
