/** Domains: what their checks found, and what time does to them. */
import { DAY_MS } from "../../../../../lib/limits.ts";
import type { Causes, Scene } from "../scene.ts";

const ISSUES = [{ code: "spf_missing", record: "mail.acme.dev TXT", fix: "Add v=spf1." }];

/** Adds a domain and reports checks of it. @returns its path. */
async function domain(s: Scene, ...results: string[]): Promise<string> {
  const { domain } = await s.call("POST", `/v1/tenants/${s.tenant}/domains`, { name: "Mail.Acme.dev" });
  const path = `/v1/domains/${domain.id}`;
  for (const result of results) await s.call("POST", `${path}/checks`, { result });
  return path;
}
const checks = (...results: string[]) => (s: Scene) => domain(s, ...results);
const found = (check: object) => async (s: Scene) => s.call("POST", `${await domain(s)}/checks`, check);
const remove = (reason: string) => async (s: Scene) =>
  s.call("DELETE", `${await domain(s)}?reason=${reason}`);
/** Leaves a domain alone for some days after its checks. */
const wait = (days: number, ...results: string[]) => async (s: Scene) => {
  await domain(s, ...results);
  await s.w.jump(days * DAY_MS);
  await s.w.done(s.w.first.system.sweep());
};

export const domains: Causes = {
  "domain.created": { "by its tenant": checks() },
  "domain.verified": { "by its checks": checks("verifying", "healthy") },
  "domain.degraded": {
    "with issues": found({ result: "degraded", issues: ISSUES }),
    "without issues": found({ result: "degraded" }),
  },
  "domain.failing": {
    "with issues and a fall-back": found({ result: "failing", issues: ISSUES, fallback_active: true }),
    "without a fall-back": found({ result: "failing" }),
  },
  "domain.suspended": {
    "after 14 days": wait(14, "failing"),
    "for its name servers": checks("healthy", "nameservers_changed"),
    "for its ownership record": checks("healthy", "ownership_record_missing"),
    "for its registration": checks("healthy", "registration_changed"),
  },
  "domain.recovered": {
    "from degraded": checks("degraded", "healthy"),
    "from failing": checks("failing", "healthy"),
    "from suspended": checks("healthy", "nameservers_changed", "healthy"),
  },
  "domain.reminder": {
    "after a day": wait(1),
    "after a week of defects": wait(7, "degraded"),
  },
  "domain.removed": {
    "on request": remove("requested"),
    "by the platform": remove("evicted"),
    "with its zone": checks("zone_expired"),
    "never verified": wait(30),
  },
};
