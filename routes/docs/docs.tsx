/**
 * The public documentation at /docs. In come the route table, the event catalogue, the guides of `docs/`, and the
 * name and types of the application. Out go pages for people, the same as Markdown, and `/llms.txt`, which lists them
 * for machines. Browsers may cache them.
 */
import { invalidRequest, notFound } from "../../lib/errors.ts";
import { Cache } from "../../lib/runtime/cache.ts";
import { loadOnce } from "../../lib/runtime/loading.ts";
import { pause } from "../../lib/runtime/waits.ts";
import { ENDPOINT_CACHE_MS } from "../../lib/store/rows/endpoints.ts";
import type { Document } from "../api/openapi/document.ts";
import { keep, type Kept, PUBLIC } from "../server/kept.ts";
import { rebaseHtml, rebaseMarkdown } from "../server/paths/base_path.ts";
import type { Reply, Uses } from "../server/table.ts";
import { raw } from "hono/html";
import { readGuides } from "./guides.ts";
import { DOCS_HEADERS, page } from "./layout.tsx";
import { headingsOf, renderMarkdown } from "./markdown.ts";
import { forCustomers, readReceiverSite, RECEIVER_PATHS } from "./receivers.ts";
import { Results } from "./search/results.tsx";
import { searchAll, searchReceivers } from "./search/search.ts";
import { builderSite, type Page, type Site } from "./site.ts";

export type Needs = Uses<"assets" | "kv" | "now" | "timers" | "mail" | "scheduleOf">;

export interface Docs {
  /** A page, or with `.md` behind its path its Markdown. */
  answer(path: string, services: Needs, version?: string): Promise<Reply>;
  search(query: string, half: "build" | "receive", services: Needs): Promise<Reply>;
  /** `/llms.txt` */
  list(services: Needs): Promise<Reply>;
}

/** @param document the OpenAPI document, which becomes the reference */
export function makeDocs(document: Document, basePath: string): Docs {
  const keepMarkdown = (text: string): Promise<Kept> =>
    keep(MARKDOWN, rebaseMarkdown(text, basePath), PUBLIC);
  const guidesOf = loadOnce(readGuides);
  const builderSites = loadOnce(async ({ assets, timers }: Needs) => {
    const guides = await guidesOf(assets);
    const plain = await builderSite(
      guides,
      await document({ timers }),
      forCustomers(guides),
      timers,
    );
    return { plain, withMail: { ...plain, hasMail: true, kept: new Map() } };
  });
  /** Pages are there also while the store does not answer. */
  const builders = async (services: Needs): Promise<Site> =>
    (await builderSites(services))[await services.mail.inUse().catch(() => false) ? "withMail" : "plain"];
  let receivers: Cache<string, Site> | null = null;
  const receiversNow = ({ assets, kv, now, timers, scheduleOf }: Needs, version?: string): Promise<Site> => {
    receivers ??= new Cache(now, ENDPOINT_CACHE_MS);
    return receivers.get(
      version ?? "",
      async () => readReceiverSite({ kv, timers }, await guidesOf(assets), scheduleOf(), version),
    );
  };

  async function answer(path: string, services: Needs, version?: string): Promise<Reply> {
    const name = path.replace(/\.md$/, "");
    // The cached list decides, so that anonymous requests for other names cause no reads.
    if (
      version &&
      !(RECEIVER_PATHS.has(name) && (await receiversNow(services)).versions?.names.includes(version))
    ) {
      throw invalidRequest([{ path: "payload_version", message: "is not a version of this page" }]);
    }
    const site = RECEIVER_PATHS.has(name) ? await receiversNow(services, version) : await builders(services);
    const found = site.pages.get(name);
    if (found === undefined) throw notFound("route");
    return once(
      site,
      path,
      () => path === name ? pageOf(found, site, basePath, services) : keepMarkdown(found.markdown),
    );
  }

  return {
    answer,
    async search(q, half, services) {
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
    async list(services) {
      const sites = [await builders(services), await receiversNow(services)];
      return once(sites[1]!, "/llms.txt", () => keepMarkdown(listOf(sites)));
    },
  };
}

const HTML = "text/html; charset=utf-8", MARKDOWN = "text/markdown; charset=utf-8";

/** Makes an answer when it is first asked for, and keeps it as long as its site. */
async function once({ kept }: Site, path: string, make: () => Promise<Kept>): Promise<Reply> {
  const made = kept.getOrInsertComputed(path, () => loadOnce(make));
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
