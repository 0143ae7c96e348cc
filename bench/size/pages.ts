/** Times the console's pages, for the platform and its busiest tenant. */
import { Visitor } from "../../tests/routes/console/support.ts";
import type { Service } from "../fleet/service/installation.ts";
import { median } from "../payload.ts";
import { CONSOLE_PAGES } from "./console_pages.ts";
import type { Found } from "../measures.ts";

const VISITS = 7;

/** @param ids what the names in braces in a page's path stand for. @returns ms of each page's first and median visit */
export async function timePages(
  { port, key }: Service,
  ids: Record<string, string>,
): Promise<{ first: Found; usual: Found }> {
  const api = { fetch: (request: Request) => fetch(request, { redirect: "manual" }) } as Visitor["api"];
  const visitor = new Visitor(api, `http://127.0.0.1:${port}`), first: Found = {}, usual: Found = {};
  await visitor.signIn(key);
  const times = new Map(CONSOLE_PAGES.map((page): [string, number[]] => [page, []]));
  // The pages take turns, so that a burst of background work does not fall on all visits of one page.
  for (let visit = 0; visit < VISITS; visit++) {
    for (const [page, ms] of times) {
      const path = `/console${page.replace(/\{(\w+)\}/g, (_, name) => ids[name]!)}`;
      // The dashboard renews its cached count of the backlog, which depends on recent traffic, in one visit of many.
      if (page === "/platform" && visit > 0) await visitor.get(path);
      const start = performance.now();
      const { status } = await visitor.get(path);
      ms.push(performance.now() - start);
      if (status !== 200) throw new Error(`Cannot time ${path}: it responded with ${status}.`);
    }
  }
  for (const [page, ms] of times) [first[page], usual[page]] = [ms[0]!, median(ms)];
  return { first, usual };
}
