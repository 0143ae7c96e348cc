import { type Api, withApi } from "../api/support.ts";

let rows: Api["rows"] | undefined;

/**
 * `withApi` for tests that read the docs, their search or the OpenAPI documents. Those are costly to build, so the
 * tests share the routes, which keep them. Such a test must not change what the pages for receivers show.
 */
export const withDocs = (body: (api: Api) => Promise<void>) => (): Promise<void> =>
  withApi((api) => {
    rows = api.rows;
    return body(api);
  }, { rows })();
