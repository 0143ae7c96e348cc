/**
 * The public documentation at /docs. In come the route table, the event catalogue, the guides of `docs/`, and the
 * name and types of the application. Out go pages for people, the same as Markdown, and `/llms.txt`, which lists them
 * for machines. Browsers may cache them.
 */
import * as z from "zod";
import { notFound } from "../../lib/errors.ts";
import { Cache } from "../../lib/runtime/cache.ts";
import { loadOnce } from "../../lib/runtime/loading.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { ENDPOINT_CACHE_MS } from "../../lib/store/rows/endpoints.ts";
import type { Document } from "../api/openapi/document.ts";
import { keep, keepArchive, type Kept, PUBLIC } from "../server/kept.ts";
import { rebaseHtml, rebaseMarkdown } from "../server/paths/base_path.ts";
import { type Reply, type Route, route, type Uses } from "../server/table.ts";
import { raw } from "hono/html";
import { readGuides } from "./guides.ts";
import { DOCS_HEADERS, page } from "./layout.tsx";
import { headingsOf, renderMarkdown } from "./markdown.ts";
import { pictureAsset, PICTURES } from "./pictures.ts";
import { forCustomers, readReceiverSite, RECEIVER_PATHS } from "./receivers.ts";
import { Results } from "./search/results.tsx";
import { searchAll, searchReceivers } from "./search/search.ts";
import { builderSite, type Page, type Site } from "./site.ts";

type Needs = Uses<"assets" | "kv" | "now" | "timers" | "mail" | "scheduleOf">;

const FOLDERS: readonly { folder: string; param: string; holds: string }[] = [
  { folder: "start", param: "tutorial", holds: "a page for new users" },
  { folder: "guides", param: "guide", holds: "a guide" },
  { folder: "operate", param: "runbook", holds: "a guide for operators" },
  { folder: "reference", param: "topic", holds: "a page of the reference" },
];

/** @param document the OpenAPI document, which becomes the reference */
export function docsRoutes(document: Document, basePath: string): Route<Needs>[] {
  const keepMarkdown = (text: string): Promise<Kept> =>
    keep(MARKDOWN, rebaseMarkdown(text, basePath), PUBLIC);
  const guidesOf = loadOnce(readGuides);
  const builderSites = loadOnce(async ({ assets, timers }: Needs) => {
    const guides = await guidesOf(assets);
    const plain = await builderSite(guides, await document(timers), forCustomers(guides), timers);
    return { plain, withMail: { ...plain, hasMail: true, kept: new Map() } };
  });
  /** Pages are there also while the store does not answer. */
  const builders = async (services: Needs): Promise<Site> =>
    (await builderSites(services))[await services.mail.inUse().catch(() => false) ? "withMail" : "plain"];
  let receivers: Cache<"site", Site> | null = null;
  const receiversNow = ({ assets, kv, now, timers, scheduleOf }: Needs): Promise<Site> => {
    receivers ??= new Cache(now, ENDPOINT_CACHE_MS);
    return receivers.get(
      "site",
      async () => readReceiverSite({ kv, timers }, await guidesOf(assets), scheduleOf()),
    );
  };

  /** A page, or with `.md` behind its path its Markdown. */
  async function answer(path: string, services: Needs): Promise<Reply> {
    const name = path.replace(/\.md$/, "");
    const site = RECEIVER_PATHS.has(name) ? await receiversNow(services) : await builders(services);
    const found = site.pages.get(name);
    if (found === undefined) throw notFound("route");
    return once(
      site,
      path,
      () => path === name ? pageOf(found, site, basePath, services) : keepMarkdown(found.markdown),
    );
  }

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
      summary:
        "Get a page: `api` is the overview of the API reference, `receive` the quick start for receivers. " +
        "Append `.md` for Markdown.",
      handler: ({ params, services }) => answer(`/docs/${params.page}`, services),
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
      handler: async ({ query: { q, half }, services }) => {
        const { timers, scheduleOf } = services, receivers = await receiversNow(services);
        const site = half === "receive" ? receivers : await builders(services);
        const hits = half === "receive" ? await searchReceivers(site, q, timers) : await searchAll(
          { guides: await guidesOf(services.assets), builders: site, receivers, schedule: scheduleOf() },
          q,
          timers,
        );
        const body = <Results query={q} hits={hits} />;
        const html = await page({ title: "Search", path: null, site, query: q, body });
        return { bytes: new TextEncoder().encode(html), contentType: HTML, headers: DOCS_HEADERS };
      },
    }),
    route({
      ...shared,
      path: "/llms.txt",
      summary: "List the pages of the documentation, for LLMs and other tools.",
      produces: ["text/markdown"],
      handler: async ({ services }) => {
        const sites = [await builders(services), await receiversNow(services)];
        return once(sites[1]!, "/llms.txt", () => keepMarkdown(listOf(sites)));
      },
    }),
  ];
}

const HTML = "text/html; charset=utf-8", MARKDOWN = "text/markdown; charset=utf-8", WEBP = "image/webp";

/** Makes an answer when it is first asked for, and keeps it as long as its site. */
async function once({ kept }: Site, path: string, make: () => Promise<Kept>): Promise<Reply> {
  let made = kept.get(path);
  if (made === undefined) kept.set(path, made = loadOnce(make));
  return { kept: await made() };
}

async function pageOf(found: Page, site: Site, basePath: string, { assets, timers }: Needs): Promise<Kept> {
  const body = raw(await renderMarkdown(found.markdown, () => pause(0, timers), assets));
  const headings = headingsOf(found.markdown);
  return keep(HTML, rebaseHtml(await page({ ...found, site, headings, body }), basePath), DOCS_HEADERS);
}

function listOf(sites: readonly Site[]): string {
  const lists = sites.flatMap(({ groups }) => groups).map(({ section, heading, pages }) =>
    `## ${heading === section ? section : `${section}: ${heading}`}\n\n${
      pages.map(({ title, path }) => `- [${title}](${path}.md)\n`).join("")
    }`
  );
  return `# Pylota webhooks\n\n> An application's events, delivered as signed HTTPS requests.\n\n${
    lists.join("\n")
  }`;
}
