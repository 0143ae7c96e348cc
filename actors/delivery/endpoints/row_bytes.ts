/** What an endpoint's row takes in memory, roughly, for the caches that count bytes. */
import { storedBytes } from "../../../lib/store/commit/measure.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";

/** Each clause of a filter is compiled to several objects, and may have two characters. */
const BYTES_PER_FILTER_CHAR = 60;

export const rowBytes = (row: EndpointRow): number =>
  storedBytes(row) + BYTES_PER_FILTER_CHAR * (row.filter?.length ?? 0);
