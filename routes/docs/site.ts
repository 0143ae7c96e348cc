/**
 * The pages of /docs and their order: Markdown in groups, as the navigation shows them. There are two halves, for who
 * builds an application (made here, of the guides and the OpenAPI document) and for who receives its webhooks
 * (`receivers.ts`).
 */
import type { Timers } from "../../lib/runtime/ports.ts";
import { pause } from "../../lib/runtime/waits.ts";
import type { OpenApi } from "../api/openapi/document.ts";
import type { Kept } from "../server/kept.ts";
import { guideGroups, type Guides } from "./guides.ts";
import { referencePages } from "./reference/pages.ts";

export interface Page {
  /** `/docs/operate/deploy`. With `.md` behind it the page is served as Markdown. */
  path: string;
  title: string;
  markdown: string;
}

export interface Group {
  /** The part of the manual. A group whose heading is that name is not folded in the navigation. */
  section: "Start" | "Guides" | "Operate" | "Reference" | "Receive";
  heading: string;
  pages: Page[];
  /** Closed until somebody opens it: it speaks of mail, which most platforms do not have. */
  mail?: true;
}

/** Links to the other half. */
export interface Others {
  /** The group that they follow. */
  after: string;
  heading: string;
  pages: readonly Pick<Page, "path" | "title">[];
}

export interface Site {
  /** At the top of every page, as a link to `home`. */
  name: string;
  home: string;
  groups: readonly Group[];
  others?: Others;
  /** The payload versions, and the one that the examples are in. */
  versions?: { names: readonly string[]; shown: string } | undefined;
  /** The platform has mail, so what is about it stands open. */
  hasMail: boolean;
  pages: ReadonlyMap<string, Page>;
  /** The site's answers, each made when it is first asked for. */
  kept: Map<string, () => Promise<Kept>>;
}

export const makeSite = (site: Pick<Site, "name" | "home" | "groups" | "others" | "versions">): Site => ({
  hasMail: false,
  ...site,
  pages: new Map(site.groups.flatMap(({ pages }) => pages).map((page) => [page.path, page])),
  kept: new Map(),
});

/** The half for who builds. */
export async function builderSite(
  guides: Guides,
  document: OpenApi,
  others: Others,
  timers: Timers,
): Promise<Site> {
  const groups = guideGroups(guides);
  const { api, mail } = await referencePages(document, () => pause(0, timers));
  const start = groups.findIndex(({ section }) => section === "Reference");
  groups.splice(start, 0, { section: "Reference", heading: "Webhook API", pages: api });
  groups.find((group) => group.mail)!.pages.push(...mail);
  return makeSite({ name: "Pylota webhooks", home: "/docs", groups, others });
}
