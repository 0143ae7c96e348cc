/**
 * Names the stored endpoints, transformations and schemas on which a corrected rule of format 11 has an effect. Only
 * those that were saved under the earlier rules are named, so saving one again ends its finding.
 */
import { sendsEventsToWorkflow, urlProblemOf } from "../../lib/destinations/chat/url_problem.ts";
import { kindOf } from "../../lib/destinations/kinds.ts";
import { compileFilter, fieldsWithSeveralConditions } from "../../lib/filter/compile.ts";
import { readLargeJson } from "../../lib/json/large.ts";
import { compileSchemaInPieces } from "../../lib/json_schema/compile.ts";
import { IGNORED_BESIDE_REF } from "../../lib/json_schema/compiler.ts";
import { isObject } from "../../lib/json_schema/run.ts";
import type { Budget } from "../../lib/runtime/budget.ts";
import type { ResultField } from "../../lib/runtime/ports.ts";
import { readType } from "../../lib/store/events/type_row.ts";
import { readVersions } from "../../lib/store/events/version_list.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import type { SourceRow } from "../../lib/store/rows/sources.ts";
import { storeKeys } from "../../lib/store/rows/store.ts";
import type { ScopeName, TenantRow } from "../../lib/store/rows/tenants.ts";
import { codeVersionOf, transformationKeys } from "../../lib/store/rows/transformations.ts";
import { FORMAT_11 } from "../../lib/store/versions/formats.ts";
import { reachedAt } from "../../lib/store/versions/schema.ts";
import { UNKNOWN_WORKFLOW } from "../accounts/endpoints/chat/check_fit.ts";
import { settingConflicts } from "../accounts/endpoints/settings/conflicts.ts";
import { allSources } from "../accounts/sources/declared.ts";
import { recentData } from "../accounts/subscriptions/filter_warnings.ts";
import { isReadyCode } from "../delivery/transform/ready.ts";
import { slipOf } from "../delivery/transform/result_fields.ts";
import { unusableSchemas } from "../event_types/unusable_schemas.ts";
import { failed, type Finding, warning } from "./finding.ts";

export interface CorrectedRulesDeps {
  kv: Kv;
  budget: Budget;
  /** The fields that the code's text returns. */
  outlineOf(code: string, endpoint: EndpointRow): ResultField[] | Promise<ResultField[]>;
}

const CHECK = "corrected rules";
const MAX_NAMED_SOURCES = 5;
/** A call that is given a locale or options. */
const FORMATS_BY_LOCALE = /toLocale\w+\(\s*[^\s)]|localeCompare\([^)]*,/;
/** Under these keywords, a sub-schema that takes more can make the whole schema take less. */
const NEGATES = /"(not|oneOf|if)":/;

export class CorrectedRules {
  #sources: Promise<[SourceRow, TenantRow][]> | undefined;

  /** @param since when the corrected rules came to hold on the store, Unix ms */
  private constructor(readonly d: CorrectedRulesDeps, readonly since: number) {}

  static async of(d: CorrectedRulesDeps): Promise<CorrectedRules> {
    const { value } = await d.kv.get(storeKeys.schema());
    if (value === null) return new CorrectedRules(d, 0);
    return new CorrectedRules(d, value.version < FORMAT_11 ? Infinity : reachedAt(value, FORMAT_11));
  }

  async checkEndpoint(row: EndpointRow): Promise<Finding[]> {
    if (this.since === 0) return [];
    return [
      ...row.updated_at < this.since ? await this.#checkFilter(row) : [],
      ...row.updated_at < this.since ? await this.#checkSources(row) : [],
      ...row.updated_at < this.since ? checkChat(row) : [],
      ...await this.#checkCode(row),
      ...settingConflicts(row).map(({ path, message }) =>
        warning(CHECK, `${row.id}: ${path} ${message}`, "Change the endpoint's settings.")
      ),
    ];
  }

  /** The `*` of a partner or the platform took the events of the sources in its scope. */
  async #checkSources(row: EndpointRow): Promise<Finding[]> {
    if (row.tenant_id !== null || row.events[0] !== "*") return [];
    const names = new Set<string>();
    for (const [source, tenant] of await (this.#sources ??= Array.fromAsync(allSources(this.d.kv)))) {
      const isInScope = row.partner_id === null || row.partner_id === tenant.partner_id;
      if (isInScope && source.created_at < this.since) names.add(`${source.name}.*`);
    }
    if (names.size === 0) return [];
    const named = [...names].slice(0, MAX_NAMED_SOURCES).join(", ") +
      (names.size > MAX_NAMED_SOURCES ? ", …" : "");
    return [warning(
      CHECK,
      `${row.id} subscribes to *, which does not take the events of sources: ${named}`,
      "If its receiver needs them, create an endpoint that names those types. Then save this endpoint again.",
    )];
  }

  /** A field is left out if recent events have it, and never as a list. */
  async #checkFilter(row: EndpointRow): Promise<Finding[]> {
    const fields = row.filter ? fieldsWithSeveralConditions(compileFilter(row.filter)) : [];
    const samples = fields.length === 0 ? [] : await recentData(this.d, row, this.d.budget);
    const mayBeLists = fields.filter((names) => {
      const values = names.reduce(membersNamed, samples);
      return values.length === 0 || values.some(Array.isArray);
    });
    if (mayBeLists.length === 0) return [];
    const names = [...new Set(mayBeLists.map((names) => names.join(".") || "the data"))].join(", ");
    return [warning(
      CHECK,
      `${row.id} has several conditions on ${names}. If that is a list, one element must meet them all`,
      "If different elements may meet them, put the conditions into $and. Otherwise save the endpoint again.",
    )];
  }

  async #checkCode(row: EndpointRow): Promise<Finding[]> {
    const version = codeVersionOf(row);
    const stored = version && (await this.d.kv.get(transformationKeys.transformation(row.id, version))).value;
    if (!stored || stored.code === null || stored.created_at >= this.since) return [];
    const { code } = stored;
    if (isReadyCode(code)) return [];
    const faults = (await this.d.outlineOf(code, row)).flatMap((field) => slipOf(field) ?? []);
    faults.push(...headerFaults(row, code));
    if (FORMATS_BY_LOCALE.test(code)) faults.push("An invalid locale, time zone or option fails.");
    if (faults.length === 0) return [];
    return [warning(
      CHECK,
      `${row.id} has a transformation that may fail, so that its events wait. ${faults.join(" ")}`,
      "Try the code in the endpoint's settings, correct it if it fails, and save it again.",
    )];
  }

  async *checkTypes(): AsyncGenerator<Finding> {
    if (this.since === 0) return;
    const { kv, budget: { run } } = this.d, versions = (await readVersions(kv)).map(({ name }) => name);
    for await (const { whose, type, version, error } of unusableSchemas(this.d, versions, this.d.budget)) {
      yield failed(
        CHECK,
        `endpoints of the payload version ${version} get no events of the type ${type} of ${whose}, ` +
          `because ${error.path} ${error.message}`,
        "Correct or remove that schema.",
      );
    }
    for await (const { key, value, versionstamp } of kv.list({ prefix: eventKeys.allEventTypes() })) {
      if (value.updated_at >= this.since) continue;
      const whose = key[1] as ScopeName, type = await readType(kv, whose, { value, versionstamp });
      if (type === null || !type.schemaText.includes('"$ref"') || !NEGATES.test(type.schemaText)) continue;
      const compiled = await compileSchemaInPieces((await readLargeJson(type.schemaText, run)).value, run);
      const ignored = "warnings" in compiled &&
        compiled.warnings.find(({ message }) => message === IGNORED_BESIDE_REF);
      if (!ignored) continue;
      yield warning(
        CHECK,
        `the type ${type.name} of ${whose} may refuse more events, because ${ignored.path} ${ignored.message}`,
        "Correct the schema, or save it again if it is right.",
      );
    }
  }
}

/** Such an endpoint delivers as it did, but a new one would be refused. */
function checkChat(row: EndpointRow): Finding[] {
  const problem = urlProblemOf(row);
  if (problem !== null && !problem.isDoubt) {
    const mend = "Correct the URL, or replace the endpoint with one that has the chat's integration.";
    return [warning(CHECK, `${row.id}: url ${problem.message}`, mend)];
  }
  if (!sendsEventsToWorkflow(row)) return [];
  const mend = "For Teams, replace the endpoint with one that has that integration. Otherwise save it again.";
  return [warning(CHECK, `${row.id}: url ${UNKNOWN_WORKFLOW}`, mend)];
}

/** Any word of the code may be the name of a header that it returns. */
function headerFaults(row: EndpointRow, code: string): string[] {
  const words = new Set(code.toLowerCase().match(/[\w-]+/g)), rules = kindOf(row).configuration?.attributes;
  if (!words.has("headers")) return [];
  const isRefused = (name: string): boolean =>
    rules?.isOption?.(name) === false &&
    rules.review!({ [name]: null }, row.destination).some((one) => one.isError && !one.isHarmless);
  return [...words].filter(isRefused)
    .map((name) => `It cannot return the header ${name}.`);
}

const membersNamed = (values: unknown[], name: string): unknown[] =>
  values.flat(Infinity).flatMap((value) =>
    isObject(value) && Object.hasOwn(value, name) ? [value[name]] : []
  );
