/** Builds the event search and the indexer that it wakes when the index is far behind. */
import type { Pipeline } from "../delivery/wire_pipeline.ts";
import { EventSearch } from "./event_search.ts";
import { Indexer } from "./index/indexer.ts";

export function wireSearch(d: Pipeline): { search: EventSearch; indexer: Indexer } {
  const indexer = new Indexer(d);
  const behind = (): void => {
    indexer.want();
    d.background.wake("search_index");
  };
  return { search: new EventSearch({ ...d, late: indexer.late, behind }), indexer };
}
