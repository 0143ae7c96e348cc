/**
 * Runs all checks of stored endpoints in one pass, inside the service. It holds one page of rows and a few findings of
 * each check, and yields to the event loop between pages (L1).
 */
import type { UrlRules } from "../../lib/http/ssrf/url.ts";
import type { Ports, Sandbox } from "../../lib/runtime/ports.ts";
import type { Sealer } from "../../lib/runtime/seal.ts";
import { pause } from "../../lib/runtime/waits.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { codeVersionOf, transformationKeys } from "../../lib/store/rows/transformations.ts";
import { returnedFields } from "../delivery/transform/check_code.ts";
import { checkCertificates } from "./certificates.ts";
import { CorrectedRules } from "./corrected_rules.ts";
import { checkHeaders, SealCheck } from "./endpoints.ts";
import { DOCTOR_LIMITS, failed, type Finding, warning } from "./finding.ts";
import { checkDisabled, judgeTarget, targetsOf, withTargetPolicy } from "./targets.ts";

export interface EndpointScanDeps extends Pick<Ports, "now" | "timers"> {
  kv: Kv;
  rules: UrlRules;
  sealer: Pick<Sealer, "open" | "isCurrent">;
  /** Whether `PM_MASTER_KEY_NEXT` is set. */
  isRotating: boolean;
  sandbox: Sandbox;
  guard: { whyNoTls?: string | undefined };
}

const PAGE_ROWS = 50;

/** @param withTargets also whether each is enabled, and has a URL that the guard accepts */
export async function scanEndpoints(
  d: EndpointScanDeps,
  withTargets: boolean,
  maxRows: number = DOCTOR_LIMITS.endpoints,
): Promise<Finding[]> {
  const seals = new SealCheck(d.sealer, d.isRotating), sample = new FindingSample();
  const corrected = await CorrectedRules.of({
    kv: d.kv,
    budget: { run: (_, work) => pause(0, d.timers).then(() => work()) },
    outlineOf: (code, row) => returnedFields(d.sandbox, row, code),
  });
  let rows = 0;
  for await (
    const { value: row } of d.kv.list({ prefix: endpointKeys.endpoints() }, { batchSize: PAGE_ROWS })
  ) {
    if (rows === maxRows) {
      const mend = "To check all, run pylota-webhooks doctor without --api, on the store or on a copy of it.";
      sample.add([warning("endpoints", `only the first ${rows.toLocaleString("en")} were checked`, mend)]);
      break;
    }
    if (++rows % PAGE_ROWS === 0) await pause(0, d.timers);
    if (row.deleted_at !== null) continue;
    sample.add([
      ...await seals.check(row),
      ...checkHeaders([row]),
      ...checkCertificates([row], d.now(), d.guard.whyNoTls),
      ...await checkCode(row, d),
      ...await corrected.checkEndpoint(row),
      ...withTargets ? checkTargets(await withTargetPolicy(d.kv, row, d.rules), d.rules) : [],
    ]);
  }
  for await (const finding of seals.checkSources(d.kv)) sample.add([finding]);
  for await (const finding of corrected.checkTypes()) sample.add([finding]);
  return [...seals.summary(), ...sample.findings()];
}

const checkTargets = (row: EndpointRow, rules: UrlRules): Finding[] =>
  !row.enabled ? checkDisabled(row) : targetsOf(row).flatMap((target) => {
    const verdict = judgeTarget(target, rules);
    return verdict.ok ? [] : verdict.finding;
  });

/** A store that was copied from another host may hold code that this one would have refused. */
async function checkCode(row: EndpointRow, { kv, sandbox }: EndpointScanDeps): Promise<Finding[]> {
  const version = codeVersionOf(row);
  if (sandbox.whyNoOwnCode === undefined || version === null) return [];
  const { value } = await kv.get(transformationKeys.transformation(row.id, version));
  const loaded = await sandbox.run({ code: value?.code ?? "", event: null, maxBytes: 0 }, "doctor", row.id);
  if (loaded.kind !== "refused") return [];
  return [(row.enabled ? failed : warning)(
    "transformation",
    `${row.id} has code that cannot run here, because ${sandbox.whyNoOwnCode}. Deliveries wait`,
    `Replace it with a built-in template, or remove it: DELETE /v1/webhooks/${row.id}/transformation.`,
  )];
}

/** Keeps the first findings of each check and status, and counts the others. */
class FindingSample {
  readonly #groups = new Map<string, { first: Finding[]; more: number }>();

  add(findings: readonly Finding[]): void {
    for (const finding of findings) {
      const group = this.#groups.getOrInsert(`${finding.check} ${finding.status}`, { first: [], more: 0 });
      if (group.first.length < DOCTOR_LIMITS.findingsPerCheck) group.first.push(finding);
      else group.more++;
    }
  }

  findings(): Finding[] {
    const mend = "Fix those above, and run this again.";
    return [...this.#groups.values()].flatMap(({ first, more }) =>
      more === 0 ? first : [...first, { ...first[0]!, found: `and ${more.toLocaleString("en")} more`, mend }]
    );
  }
}
