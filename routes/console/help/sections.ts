/** Cuts the portal's rendered guide: to one section, or to the features that the portal offers. */
import { FEATURE_NAMES, type PortalFeature } from "../../../lib/portal_features.ts";
import { advertises } from "../offers.ts";
import type { ConsoleContext } from "../table.ts";

/** What describes each feature: sections by their anchors, and list items, paragraphs and sentences by their start. */
const FEATURE_TEXTS: Readonly<Partial<Record<PortalFeature, readonly (string | RegExp)[]>>> = {
  resend: [item("Resend")],
  email_alerts: [item("Get e-mail alerts"), /,\sor\sget\se-mail\salerts[^.]*/],
  filters: [item("Filter events"), "filter-syntax"],
  transformations: [item("Transform requests"), "transformations"],
  authentication: [item("Authenticate requests")],
  headers: [item("Add custom headers")],
  delivery_settings: [
    item("Tune delivery"),
    "delivery-control",
    /(?<=\.)[^.<>]{0,80}turn\son\sordering[^.]*\./,
    /The\sendpoint\S+\s<code>max_per_second[^.]*\./,
  ],
  request_format: [/<p><strong>Svix[^]*?<\/p>/, "asymmetric-signatures-public-keys"],
};

function item(lead: string): RegExp {
  return new RegExp(`<li><strong>${lead}</strong>[^]*?</li>`);
}

interface Section {
  /** With its heading. */
  whole: string;
  body: string;
}

/** A section ends at the next heading of its own level or above. */
export function sectionOf(html: string, anchor: string): Section | null {
  const heading = new RegExp(`<h(\\d) id="${anchor}">.*`).exec(html);
  if (heading === null) return null;
  const body = html.slice(heading.index + heading[0].length).split(new RegExp(`<h[1-${heading[1]}] `), 1)[0]!;
  return { whole: heading[0] + body, body };
}

export const withoutWithheld = (c: ConsoleContext, html: string): string =>
  FEATURE_NAMES.flatMap((feature) => advertises(c, feature) ? [] : FEATURE_TEXTS[feature] ?? []).reduce<
    string
  >(
    (rest, text) => rest.replace(typeof text === "string" ? sectionOf(rest, text)?.whole ?? "" : text, ""),
    html,
  );
