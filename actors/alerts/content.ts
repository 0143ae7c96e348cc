/** What each e-mail says, apart from its layout. Pure. */
import { explain } from "../../lib/destinations/diagnosis.ts";
import { DAY_MS } from "../../lib/limits.ts";
import type { AlertNotice } from "../../lib/store/rows/alerts.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { cleanLine } from "../../lib/text/text.ts";
import type { DigestLine } from "./digest/lines.ts";
import type { Brand, Content } from "./render.tsx";
import { wordsOf } from "./words.ts";

export interface AlertFacts {
  notice: AlertNotice;
  endpoint: EndpointRow;
  /** The tenant's name. */
  account: string | null;
  /** The failed attempt that caused the notice. */
  attempt: AttemptRow | null;
  /** Of its response. Empty: none is kept. */
  excerpt: string;
}

export const CONFIRMATION_LINK_MS = 7 * DAY_MS;
const MAX_FACT_CHARS = 200;

/** It has no text that the person who added the address could choose. */
export const confirmationContent = ({ name }: Brand, url: string): Content => ({
  subject: `Confirm your address for alerts from ${name}`,
  badge: null,
  title: "Confirm your e-mail address",
  lead:
    `Someone asked ${name} to alert this address when a webhook endpoint of their account is degraded, fails, ` +
    "recovers or is disabled.",
  facts: [],
  excerpt: "",
  action: { text: "Confirm address", url },
  hint: { text: `The link works for ${CONFIRMATION_LINK_MS / DAY_MS} days.` },
  footer: "If you did not expect this e-mail, ignore it. No alerts are sent until you confirm.",
});

/** Of the URL it shows only the host: a path or a query may be a secret. */
export function alertContent(facts: AlertFacts, brand: Brand, endpointUrl: string): Content {
  const { notice, endpoint, account, attempt, excerpt } = facts, { host } = new URL(endpoint.url);
  const { state, badge, lead } = wordsOf(notice, attempt);
  const rows: [string, string | null | undefined][] = [
    ["Endpoint", host],
    ["Description", endpoint.description],
    ["Account", account],
    ["Endpoint ID", endpoint.id],
    [notice.delayed ? "Waiting since" : "First failure", notice.since === null ? null : utc(notice.since)],
    [badge.text, notice.kind === "failing" ? null : utc(notice.at)],
    ["Response", attempt && (attempt.http_status === null ? "None" : `HTTP ${attempt.http_status}`)],
  ];
  const diagnosis = attempt && explain(attempt, endpoint);
  return {
    subject: `Webhook endpoint ${state}: ${host}`,
    badge,
    title: `Your webhook endpoint ${state}`,
    lead,
    facts: [
      ...rows.flatMap(([label, value]): Content["facts"] =>
        value ? [[label, cleanLine(value, MAX_FACT_CHARS)]] : []
      ),
      ...diagnosis && notice.reason !== "gone" ? [["Diagnosis", diagnosis] as [string, string]] : [],
    ],
    excerpt,
    ...linksOf(endpoint, brand, { text: "View the endpoint", url: endpointUrl }),
    footer: footerOf(brand),
  };
}

const footerOf = ({ name }: Brand): string =>
  `You get this e-mail because your address was confirmed for alerts from ${name}.`;

/** @param digest `main` is a line of the scope that the links belong to */
export function digestContent(
  digest: { lines: DigestLine[]; main: DigestLine; unlisted: number },
  brand: Brand,
  url: string,
): Content {
  const { lines, main, unlisted } = digest, total = lines.reduce((sum, { alerts }) => sum + alerts, unlisted);
  const count = (alerts: number): string => `${alerts} more webhook alert${alerts === 1 ? "" : "s"}`;
  const clean = (text: string): string => cleanLine(text, MAX_FACT_CHARS);
  const facts = lines.map(({ kind, status = kind, at, row, account }): Content["facts"][number] => [
    status[0]!.toUpperCase() + status.slice(1),
    [
      new URL(row.url).host,
      row.description,
      account,
      row.id,
      utc(at),
      row.deleted_at !== null && "now deleted",
    ]
      .flatMap((part) => part ? clean(part) : []).join(" · "),
  ]);
  if (unlisted > 0) facts.push(["Not listed", count(unlisted)]);
  const isMixed = lines.some(({ scope }) => scope !== main.scope);
  return {
    subject: `Digest: ${count(total)}`,
    badge: null,
    title: count(total),
    lead:
      "The hourly limit of alert e-mails was reached, so this digest lists the latest alert of each endpoint. " +
      "You get at most one digest an hour.",
    facts,
    excerpt: "",
    ...linksOf(main.row, brand, { text: "View the endpoints", url }),
    footer: footerOf(brand) +
      (isMixed ? ` Its links apply only to ${clean(main.account ?? brand.name)}.` : ""),
  };
}

/** No link signs anybody in. A customer has no key, and reaches the portal through the application. */
function linksOf(
  endpoint: EndpointRow,
  brand: Brand,
  page: Content["action"],
): Pick<Content, "action" | "hint"> {
  if (endpoint.tenant_id === null) return { action: page, hint: { text: "Sign in with your API key." } };
  if (brand.back_url === null) {
    const text = "If you are not signed in to the webhook portal, first open the webhook settings in the " +
      "application that sends you these events.";
    return { action: page, hint: { text } };
  }
  return {
    action: { text: `Open ${brand.name}`, url: brand.back_url },
    hint: { text: "Already signed in to the webhook portal?", link: page },
  };
}

const utc = (at: number): string => `${new Date(at).toISOString().slice(0, 16).replace("T", " ")} UTC`;
