/** The rows of /docs. The code that makes the pages (`docs.tsx`) is loaded at their first request. */
import * as z from "zod";
import { notFound } from "../../lib/errors.ts";
import { loadCode, loadOnce } from "../../lib/runtime/loading.ts";
import type { Document } from "../api/openapi/document.ts";
import { keepArchive, PUBLIC } from "../server/kept.ts";
import { type Reply, type Route, route } from "../server/table.ts";
import type { Needs } from "./docs.tsx";
import { pictureAsset, PICTURES } from "./pictures.ts";
import { versionName } from "../../lib/events/payload_versions.ts";

const WEBP = "image/webp";

const FOLDERS: readonly { folder: string; param: string; holds: string }[] = [
  { folder: "start", param: "tutorial", holds: "a page for new users" },
  { folder: "guides", param: "guide", holds: "a guide" },
  { folder: "operate", param: "runbook", holds: "a guide for operators" },
  { folder: "reference", param: "topic", holds: "a page of the reference" },
];

/** @param document the OpenAPI document, which becomes the reference */
export function docsRoutes(document: Document, basePath: string): Route<Needs>[] {
  const docs = loadOnce(async () =>
    (await loadCode("code/docs", import("./docs.tsx"))).makeDocs(document, basePath)
  );
  const answer = async (path: string, services: Needs): Promise<Reply> =>
    (await docs()).answer(path, services);
  const shared = {
    method: "GET",
    permission: "public",
    scope: "any",
    produces: ["text/html", "text/markdown"],
    status: 200,
    cached: true,
    tag: "docs",
  } as const;
  const name = z.string().regex(/^[a-z-]{1,64}(\.md)?$/);
  return [
    route({
      ...shared,
      path: "/docs",
      summary: "Get the documentation's home page.",
      produces: ["text/html"],
      handler: ({ services }) => answer("/docs", services),
    }),
    route({
      ...shared,
      path: "/docs.md",
      summary: "Get the documentation's home page as Markdown.",
      produces: ["text/markdown"],
      handler: ({ services }) => answer("/docs.md", services),
    }),
    route({
      ...shared,
      path: "/docs/{page}",
      params: { page: name },
      query: {
        payload_version: versionName.optional().meta({ description: "Of `event-types`. Default: the last." }),
      },
      summary:
        "Get a page: `api` is the overview of the API reference, `receive` the quick start for receivers. " +
        "Append `.md` for Markdown.",
      handler: async ({ params, query, services }) =>
        (await docs()).answer(`/docs/${params.page}`, services, query.payload_version),
    }),
    route({
      ...shared,
      path: "/docs/api/{part}",
      params: { part: name },
      summary: "Get a page of the API reference. Append `.md` for Markdown.",
      handler: ({ params, services }) => answer(`/docs/api/${params.part}`, services),
    }),
    ...FOLDERS.map(({ folder, param, holds }): Route<Needs> =>
      route({
        ...shared,
        path: `/docs/${folder}/{${param}}`,
        params: { [param]: name },
        summary: `Get ${holds}. Append \`.md\` for Markdown.`,
        handler: ({ params, services }) => answer(`/docs/${folder}/${params[param]}`, services),
      })
    ),
    route({
      ...shared,
      path: "/docs/images/{picture}",
      params: { picture: z.string().regex(/^[a-z-]{1,64}\.webp$/) },
      summary: "Get a picture of a guide.",
      produces: [WEBP],
      handler: async ({ params, services }) => {
        const path = `/docs/images/${params.picture}`;
        if (!PICTURES.has(path)) throw notFound("route");
        return { kept: keepArchive(WEBP, await services.assets.read(pictureAsset(path)), PUBLIC) };
      },
    }),
    route({
      ...shared,
      path: "/docs/search",
      query: { q: z.string().max(100).default(""), half: z.enum(["build", "receive"]).default("build") },
      summary: "Search the documentation. Returns a page of ranked results.",
      produces: ["text/html"],
      cached: false,
      handler: async ({ query: { q, half }, services }) => (await docs()).search(q, half, services),
    }),
    route({
      ...shared,
      path: "/llms.txt",
      summary: "List the pages of the documentation, for LLMs and other tools.",
      produces: ["text/markdown"],
      handler: async ({ services }) => (await docs()).list(services),
    }),
  ];
}
