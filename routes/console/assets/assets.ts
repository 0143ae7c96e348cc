/** The console's own files. Styles and scripts are imported, so that they always match the pages. Fonts are assets. */
import embedScript from "../../../clients/embed.js" with { type: "text" };
import type { Assets } from "../../../lib/runtime/assets.ts";
import { loadOnce } from "../../../lib/runtime/loading.ts";
import icon from "./icon.svg" with { type: "text" };
import controlsScript from "./scripts/controls.js" with { type: "text" };
import historyScript from "./scripts/history.js" with { type: "text" };
import portalScript from "./scripts/portal.js" with { type: "text" };
import resendScript from "./scripts/resend.js" with { type: "text" };
import searchScript from "./scripts/search.js" with { type: "text" };
import updatesScript from "./scripts/updates.js" with { type: "text" };
import zoneScript from "./scripts/zone.js" with { type: "text" };
import admin from "./styles/admin.css" with { type: "text" };
import base from "./styles/base.css" with { type: "text" };
import cards from "./styles/cards.css" with { type: "text" };
import charts from "./styles/charts.css" with { type: "text" };
import controls from "./styles/controls.css" with { type: "text" };
import events from "./styles/events.css" with { type: "text" };
import eventTypes from "./styles/event_types.css" with { type: "text" };
import deliveries from "./styles/deliveries.css" with { type: "text" };
import endpointForm from "./styles/endpoint_form.css" with { type: "text" };
import fields from "./styles/fields.css" with { type: "text" };
import frames from "./styles/frames.css" with { type: "text" };
import help from "./styles/help.css" with { type: "text" };
import panes from "./styles/panes.css" with { type: "text" };
import resend from "./styles/resend.css" with { type: "text" };
import portal from "./styles/portal.css" with { type: "text" };
import responsive from "./styles/responsive.css" with { type: "text" };
import tokens from "./styles/tokens.css" with { type: "text" };
import { notFound } from "../../../lib/errors.ts";
import { keep, keepArchive, type Kept } from "../../server/kept.ts";
import { CONSOLE_HEADERS } from "../headers.ts";
import { choiceStyles } from "../pages/endpoint/form/styles.ts";
import type { OpenRow } from "../table.ts";
import { themeCss } from "../theme.ts";

const HEADERS = { ...CONSOLE_HEADERS, "cache-control": "no-cache" };
const FOR_OTHER_SITES = { ...HEADERS, "cross-origin-resource-policy": "cross-origin" };

/** Each file is made when it is first asked for. */
const file = (type: string, text: string, headers: Record<string, string> = HEADERS): () => Promise<Kept> => {
  let kept: Promise<Kept> | null = null;
  return () => kept ??= keep(type, text, headers);
};

const font = (name: string): (assets: Assets) => Promise<Kept> =>
  loadOnce(async (assets: Assets) =>
    keepArchive("font/woff2", await assets.read(name), {
      ...HEADERS,
      "cache-control": "public, max-age=604800",
    })
  );

/** A later file overrides an earlier one, so the styles of single features come last. */
const STYLES: readonly string[] = [
  tokens,
  base,
  controls,
  fields,
  cards,
  charts,
  panes,
  frames,
  responsive,
  endpointForm,
  choiceStyles,
  portal,
  deliveries,
  admin,
  events,
  resend,
  eventTypes,
  help,
];
/** The scripts share one scope, and the first defines what the others use. */
const SCRIPTS: readonly string[] = [
  updatesScript,
  historyScript,
  controlsScript,
  zoneScript,
  portalScript,
  searchScript,
  resendScript,
];

const FILES: ReadonlyMap<string, (assets: Assets) => Promise<Kept>> = new Map([
  ["console.css", file("text/css; charset=utf-8", STYLES.join("\n"))],
  ["console.js", file("text/javascript; charset=utf-8", SCRIPTS.join("\n"))],
  ["embed.js", file("text/javascript; charset=utf-8", embedScript, FOR_OTHER_SITES)],
  ["icon.svg", file("image/svg+xml", icon)],
  ["inter.woff2", font("fonts/inter.woff2")],
  ["mono.woff2", font("fonts/mono.woff2")],
]);

export const assetRows: OpenRow[] = [{
  method: "GET",
  path: "/console/assets/{file}",
  handler: async ({ url, services }) => {
    const name = url.pathname.split("/").at(-1)!, found = FILES.get(name), theme = themeCss(name);
    if (found !== undefined) return { kind: "file", kept: await found(services.assets) };
    if (theme === null) throw notFound("route");
    return { kind: "file", kept: await keep("text/css; charset=utf-8", theme, HEADERS) };
  },
}];
