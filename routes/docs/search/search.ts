/** Searches a half of /docs. Each index is built at its first search, and kept as long as its pages. */
import type { RetrySchedule } from "../../../lib/retries/schedule.ts";
import { loadCode, loadOnce } from "../../../lib/runtime/loading.ts";
import type { Timers } from "../../../lib/runtime/ports.ts";
import { pause } from "../../../lib/runtime/waits.ts";
import type { Guides } from "../guides.ts";
import { receiverSite, TYPES_PATH } from "../receivers.ts";
import type { Group, Site } from "../site.ts";
import type { Hit, SearchIndex } from "./search_index.ts";

const indexes = new WeakMap<Site["groups"], () => Promise<SearchIndex>>();

/** @param more further pages to index with the site's */
function indexOf(
  { groups }: Site,
  timers: Timers,
  more: () => readonly Group[] = () => [],
): Promise<SearchIndex> {
  let index = indexes.get(groups);
  if (index === undefined) {
    index = loadOnce(async () => {
      const { SearchIndex } = await loadCode("code/docs", import("./search_index.ts"));
      return await SearchIndex.build([...groups, ...more()], () => pause(0, timers));
    });
    indexes.set(groups, index);
  }
  return index();
}

export const searchReceivers = async (site: Site, query: string, timers: Timers): Promise<Hit[]> =>
  (await indexOf(site, timers)).search(query);

/**
 * Searches both halves. The receivers' guides are in the builders' index, so that their scores compare. The
 * application's event types change, so they come from the receivers' index.
 */
export async function searchAll(
  { guides, builders, receivers, schedule }: {
    guides: Guides;
    builders: Site;
    receivers: Site;
    schedule: RetrySchedule;
  },
  query: string,
  timers: Timers,
): Promise<Hit[]> {
  const index = await indexOf(builders, timers, () => receiverSite(guides, null, [], schedule).groups);
  const types = receivers.pages.has(TYPES_PATH) ? await searchReceivers(receivers, query, timers) : [];
  return [...index.search(query), ...types.filter(({ path }) => path === TYPES_PATH)]
    .sort((a, b) => b.score - a.score);
}
