/** An API whose store tells what is read of it, and whether a request changed it. */
import { watch, type WatchedKv } from "../../../support/watched_kv.ts";
import { type Api, type ApiOptions, withApi } from "../../api/support.ts";

interface Watched {
  kv: WatchedKv;
  /** The rows as they were listed last, after so many commits. */
  listed: { commits: number; rows: string } | null;
}

const watched = new WeakMap<Api, Watched>();

export function withWatchedApi(
  body: (api: Api, kv: WatchedKv) => Promise<void>,
  options: ApiOptions = {},
): () => Promise<void> {
  let kv!: WatchedKv;
  return withApi((api) => {
    watched.set(api, { kv, listed: null });
    return body(api, kv);
  }, { ...options, wrap: (store) => kv = watch(store) });
}

/**
 * Every row of the store with its version. Equal before and after means that nothing was written. The store is listed
 * again only if the API has begun a commit since.
 */
export async function rowsOf(api: Api): Promise<string> {
  const state = watched.get(api)!, { commits, busy } = state.kv;
  if (state.listed?.commits === commits) return state.listed.rows;
  let rows = "";
  for await (const { key, versionstamp } of api.kv.list({ prefix: [] }, { batchSize: 500 })) {
    rows += `${JSON.stringify(key)} ${versionstamp}\n`;
  }
  state.listed = busy === 0 ? { commits, rows } : null;
  return rows;
}
