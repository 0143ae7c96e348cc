import { type Api, withApi } from "../api/support.ts";

let rows: Api["rows"] | undefined;

/**
 * `withApi` for tests that read many pages. Rendering is costly, so they share the routes, which keep the pages. Such
 * a test must not change what the pages for receivers show.
 */
export const withDocs = (body: (api: Api) => Promise<void>) => (): Promise<void> =>
  withApi((api) => {
    rows = api.rows;
    return body(api);
  }, { rows })();
