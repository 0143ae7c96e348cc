/** The calls of the `config` commands. Entries travel in batches, so a large file stays within the rate limit. */
import { Buffer } from "node:buffer";
import { typeNameProblem } from "../../lib/events/type_names.ts";
import { MAX_BODY_BYTES } from "../../lib/limits.ts";
import {
  type ConfigShown,
  entriesGiven,
  type Entry,
  type EntryResult,
  MAX_ENTRIES_PER_REQUEST,
  travelsAlone,
} from "../../routes/api/config/protocol.ts";
import type { Api } from "../api.ts";
import { Refused } from "../command.ts";
import { pathOf } from "./entries.ts";
import type { ConfigFile } from "./read_config.ts";
import { sourceOptions } from "./sources.ts";

/** A larger entry travels alone. */
const BATCH_BYTES = MAX_BODY_BYTES / 8;

/** @throws Refused */
export const readService = (api: Api): Promise<ConfigShown> => api.call("GET", "/v1/config");

/** Yields each entry with its result. @throws Refused that says where the failed request began */
export async function* sendEntries(
  api: Pick<Api, "call">,
  file: ConfigFile,
  mode: "diff" | "apply",
  entries: readonly Entry[],
  prunes: boolean = false,
): AsyncGenerator<[Entry, EntryResult]> {
  const changed = new Set(entries.filter(({ section }) => section === "types").map(({ name }) => name));
  const types = file.entries.flatMap(({ section, name }) =>
    section === "types" && typeNameProblem(name) === null ? [name] : []
  );
  const changed_types = types.filter((type) => changed.has(type));
  const endpoints = file.entries.flatMap(({ section, name }) => section === "endpoints" ? [name] : []);
  const listed = file.entries.find(({ section }) => section === "payload_versions")?.settings as {
    versions?: unknown;
  } | undefined;
  const payload_versions = entriesGiven.shape.payload_versions.safeParse(listed?.versions).data;
  for (const batch of batchesOf(entries)) {
    const body = {
      entries: batch,
      payload_versions,
      ...batch[0]!.section === "endpoints" && { types, endpoints, changed_types },
      ...batch[0]!.section === "payload_versions" && { changed_types },
      ...batch[0]!.section === "sources" && sourceOptions(file, batch[0]!, prunes),
    };
    const { results } = await api.call("POST", `/v1/config/${mode}`, body).catch((error) => {
      if (!(error instanceof Refused)) throw error;
      const place = batch.length === 1 ? pathOf(batch[0]!) : batch[0]!.section;
      throw new Refused(error.code, `${place}: ${error.message}`, error.fix);
    }) as { results: EntryResult[] };
    for (const [i, result] of results.entries()) yield [batch[i]!, result];
  }
}

function* batchesOf(entries: readonly Entry[]): Generator<Entry[]> {
  let batch: Entry[] = [], bytes = 0;
  for (const entry of entries) {
    const size = Buffer.byteLength(JSON.stringify(entry));
    const fits = entry.section === batch[0]?.section && !travelsAlone(entry.section) &&
      batch.length < MAX_ENTRIES_PER_REQUEST && bytes + size <= BATCH_BYTES;
    if (!fits && batch.length > 0) {
      yield batch;
      [batch, bytes] = [[], 0];
    }
    batch.push(entry);
    bytes += size;
  }
  if (batch.length > 0) yield batch;
}
