/** The routes of sources. They exist only for platform keys. */
import { notFound } from "../../../../lib/errors.ts";
import { seesSources } from "../../parts/source.tsx";
import { type ConsoleRow, get, post } from "../../table.ts";
import { addSource, CHANGES, changeSource } from "./dialogs.tsx";
import { sourceListPage } from "./list.tsx";
import { sourcePage } from "./page.tsx";

export const sourceRows: readonly ConsoleRow[] = [
  get("/{scope}/sources", "webhooks:read", sourceListPage),
  get("/sources/{source_id}", "webhooks:read", sourcePage),
  ...[get, post].map((row) => row("/{scope}/sources/new", "webhooks:manage", addSource)),
  ...Object.keys(CHANGES).flatMap((name) =>
    [get, post].map((row) => row(`/sources/{source_id}/${name}`, "webhooks:manage", changeSource))
  ),
].map((row) => ({
  ...row,
  handler: (c) => seesSources(c.visitor) ? row.handler(c) : Promise.reject(notFound("route")),
}));
