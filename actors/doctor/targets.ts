/** Checks of where an endpoint's deliveries go that need no network: whether it is enabled, and the URL guard's verdict. */
import { judgeUrl, type UrlRules } from "../../lib/http/ssrf/url.ts";
import { wayOut } from "../../lib/http/ssrf/way_out.ts";
import {
  type EndpointRow,
  isTrustedTokenUrl,
  isTrustedUrl,
  scopeOfEndpoint,
} from "../../lib/store/rows/endpoints.ts";
import { failed, type Finding, warning } from "./finding.ts";
import { internalUrlOf } from "../../lib/http/ssrf/internal_targets.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { policyOfScope } from "../accounts/tenants/scope_policy.ts";
import { type EffectiveEndpoint, mayBeInternal, withPolicy } from "../delivery/model/endpoint_policy.ts";

/** A URL that an endpoint's deliveries need. */
export interface Target {
  row: EffectiveEndpoint;
  url: string;
  trusted: boolean;
  /** Of a token server only the port is tried. */
  isTokenUrl: boolean;
}

/** The row with its tenant's policy, where `judgeTarget` needs that. */
export async function withTargetPolicy(
  kv: Kv,
  row: EndpointRow,
  rules: UrlRules,
): Promise<EffectiveEndpoint> {
  return rules.internalTargets ? withPolicy(row, await policyOfScope(kv, scopeOfEndpoint(row))) : row;
}

export function targetsOf(row: EffectiveEndpoint): Target[] {
  const own = { row, url: row.url, trusted: isTrustedUrl(row), isTokenUrl: false };
  if (row.auth?.type !== "oauth2") return [own];
  const trusted = isTrustedTokenUrl(row);
  return [own, { row, url: row.auth.token_url, trusted, isTokenUrl: true }];
}

export function judgeTarget(
  { row, url, trusted, isTokenUrl }: Target,
  rules: UrlRules,
): { ok: true; url: URL; allowed: boolean; internal?: true } | { ok: false; finding: Finding } {
  const listed = mayBeInternal(row) ? internalUrlOf(url, rules) : null;
  if (listed !== null) return { ok: true, url: listed, allowed: false, internal: true };
  const mayBePrivate = trusted && (rules.allowedNetworks?.length ?? 0) > 0;
  const verdict = judgeUrl(url, rules, mayBePrivate);
  if (verdict.ok) return verdict;
  // The advice is written for customers. Whoever runs the doctor has this package's command.
  const advice = wayOut(url, verdict.rule, rules, true).replace("pylota listen", "pylota-webhooks listen");
  const finding = failed(
    "endpoint",
    `${row.id}: its ${isTokenUrl ? "token URL" : "URL"} ${verdict.message}`,
    `Give it another URL: every attempt is refused. ${advice}`.trimEnd(),
  );
  return { ok: false, finding };
}

/** A warning if the service disabled the endpoint. */
export function checkDisabled(row: EndpointRow): Finding[] {
  if (row.enabled || row.disabled_reason === "manual") return [];
  const mend = "When its receiver is fixed, enable it (PATCH enabled: true) and resend what it missed.";
  return [warning("endpoint", `${row.id} was disabled: ${row.disabled_reason}`, mend)];
}
