/** Serves the two OpenAPI documents. Each is built on its first request. */
import { pause } from "../../../lib/runtime/waits.ts";
import { keep, type Kept, PUBLIC } from "../../server/kept.ts";
import { JSON_TYPE } from "../../server/stages/render.ts";
import { type Route, route, type Uses } from "../../server/table.ts";
import type { Document, OpenApi } from "./document.ts";
import { documentForGenerators } from "./for_generators.ts";
import type { Json } from "./json_schema.ts";
import { publishedDocument } from "./published.ts";

type Derive = (full: OpenApi, turn: () => Promise<void>) => Json | Promise<Json>;

export function openApiRoutes(document: Document): Route[] {
  function documentRoute(path: string, summary: string, derive: Derive): Route<Uses<"timers">> {
    let kept: Promise<Kept> | null = null;
    async function build({ timers }: Uses<"timers">): Promise<Kept> {
      const derived = await derive(await document(timers), () => pause(0, timers));
      return await keep(JSON_TYPE, JSON.stringify(derived), PUBLIC);
    }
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
      handler: async ({ services }) => ({ kept: await (kept ??= build(services)) }),
    });
  }
  return [
    documentRoute("/openapi.json", "The whole API as OpenAPI 3.1.", publishedDocument),
    documentRoute(
      "/openapi-webhooks.json",
      "The webhook API as OpenAPI 3.0, for client generators.",
      documentForGenerators,
    ),
  ];
}
