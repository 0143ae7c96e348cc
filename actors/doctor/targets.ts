/** Checks of where an endpoint's deliveries go that need no network: whether it is enabled, and the URL guard's verdict. */
import { judgeUrl, type UrlRules } from "../../lib/http/ssrf/url.ts";
import { wayOut } from "../../lib/http/ssrf/way_out.ts";
import { type EndpointRow, isTrustedTokenUrl, isTrustedUrl } from "../../lib/store/rows/endpoints.ts";
import { failed, type Finding, warning } from "./finding.ts";

/** A URL that an endpoint's deliveries need. */
export interface Target {
  row: EndpointRow;
  url: string;
  trusted: boolean;
  /** Of a token server only the port is tried. */
  isTokenUrl: boolean;
}

export function targetsOf(row: EndpointRow): Target[] {
  const own = { row, url: row.url, trusted: isTrustedUrl(row), isTokenUrl: false };
  if (row.auth?.type !== "oauth2") return [own];
  const trusted = isTrustedTokenUrl(row);
  return [own, { row, url: row.auth.token_url, trusted, isTokenUrl: true }];
}

export function judgeTarget(
  { row, url, trusted, isTokenUrl }: Target,
  rules: UrlRules,
): { ok: true; url: URL; allowed: boolean } | { ok: false; finding: Finding } {
  const mayBePrivate = trusted && (rules.allowedNetworks?.length ?? 0) > 0;
  const verdict = judgeUrl(url, rules, mayBePrivate);
  if (verdict.ok) return verdict;
  const finding = failed(
    "endpoint",
    `${row.id}: its ${isTokenUrl ? "token URL" : "URL"} ${verdict.message}`,
    `Give it another URL: every attempt is refused. ${wayOut(url, verdict.rule, rules, mayBePrivate)}`
      .trimEnd(),
  );
  return { ok: false, finding };
}

/** A warning if the service disabled the endpoint. */
export function checkDisabled(row: EndpointRow): Finding[] {
  if (row.enabled || row.disabled_reason === "manual") return [];
  const mend = "When its receiver is fixed, enable it (PATCH enabled: true) and resend what it missed.";
  return [warning("endpoint", `${row.id} was disabled: ${row.disabled_reason}`, mend)];
}
