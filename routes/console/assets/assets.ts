/** The console's own files. They are imported as text, so no file is read at run time. */
import base from "./base.css" with { type: "text" };
import charts from "./charts.css" with { type: "text" };
import controls from "./controls.css" with { type: "text" };
import endpoint from "./endpoint.css" with { type: "text" };
import script from "./console.js" with { type: "text" };
import frame from "./frame.css" with { type: "text" };
import help from "./help.css" with { type: "text" };
import icon from "./icon.svg" with { type: "text" };
import management from "./management.css" with { type: "text" };
import now from "./now.css" with { type: "text" };
import portal from "./portal.css" with { type: "text" };
import parts from "./parts.css" with { type: "text" };
import tables from "./tables.css" with { type: "text" };
import zoneScript from "./zone.js" with { type: "text" };
import searchScript from "./search.js" with { type: "text" };
import search from "./search.css" with { type: "text" };
import transformation from "./transformation.css" with { type: "text" };
import { notFound } from "../../../lib/errors.ts";
import { keep, type Kept } from "../../server/kept.ts";
import { CONSOLE_HEADERS } from "../headers.ts";
import type { OpenRow } from "../table.ts";
import { themeCss } from "../theme.ts";

const HEADERS = { ...CONSOLE_HEADERS, "cache-control": "no-cache" };

/** Each file is made when it is first asked for. */
const file = (type: string, text: string): () => Promise<Kept> => {
  let kept: Promise<Kept> | null = null;
  return () => kept ??= keep(type, text, HEADERS);
};

const FILES: ReadonlyMap<string, () => Promise<Kept>> = new Map([
  [
    "console.css",
    file(
      "text/css; charset=utf-8",
      [
        base,
        frame,
        controls,
        management,
        now,
        parts,
        tables,
        charts,
        endpoint,
        search,
        transformation,
        portal,
        help,
      ].join("\n"),
    ),
  ],
  ["console.js", file("text/javascript; charset=utf-8", [script, zoneScript, searchScript].join("\n"))],
  ["icon.svg", file("image/svg+xml", icon)],
]);

export const assetRows: OpenRow[] = [{
  method: "GET",
  path: "/console/assets/{file}",
  handler: async ({ url }) => {
    const name = url.pathname.split("/").at(-1)!, found = FILES.get(name), theme = themeCss(name);
    if (found !== undefined) return { kind: "file", kept: await found() };
    if (theme === null) throw notFound("route");
    return { kind: "file", kept: await keep("text/css; charset=utf-8", theme, HEADERS) };
  },
}];
