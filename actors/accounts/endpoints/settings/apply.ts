/** Runs the list of settings for a create or an update: their checks before the commit, then their changes to the row. */
import { invalidRequest } from "../../../../lib/errors.ts";
import type { EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { requireVersion } from "../../../../lib/store/versions/formats.ts";
import { checkFilterFits } from "../../subscriptions/filter_warnings.ts";
import { checkChatUrl } from "../chat/check_fit.ts";
import { checkOAuth2Client } from "../credentials/auth.ts";
import { checkRoutingHeaders } from "../credentials/routing_headers.ts";
import { checkRowSize } from "../credentials/row_size.ts";
import { takeRoom } from "../limit.ts";
import { claimNames } from "../names.ts";
import { withOrder } from "../order.ts";
import { namesThrough, type Operation, settingList, type SettingName, SETTINGS } from "./all.ts";
import { isSet } from "./changes.ts";
import { checkConflicts } from "./conflicts.ts";
import { checkFitsDestination } from "./destination.ts";
import type { Commit, Edit, Setting } from "./setting.ts";

type Values = { [Name in SettingName]?: unknown };
/** A setting, or a rule that concerns several. */
type Step = SettingName | ((row: EndpointRow, commit: Commit) => EndpointRow | Promise<EndpointRow>);

const namesOn = (on: Operation): SettingName[] => settingList.flatMap(([name, s]) => s[on] ? [name] : []);
const declared = (name: SettingName): Setting => SETTINGS[name];

/** The order of the faults in one error. */
const PROBLEM_ORDER = new Set<SettingName>(["events", "identity_ids", ...namesThrough()]);

/** @returns what `applySettings` takes @throws ApiError 400, 409 */
export async function checkSettings(input: Values, edit: Edit): Promise<Values> {
  const found = await Promise.all(
    [...PROBLEM_ORDER].map((name) => {
      const value = input[name];
      return value === undefined || value === null ? [] : declared(name).problems?.(value, edit) ?? [];
    }),
  );
  if (found.flat().length > 0) throw invalidRequest(found.flat());
  const values = { ...input };
  for (const [name, { check }] of settingList) {
    if (check && input[name] !== undefined) values[name] = await check(input[name], edit);
  }
  return values;
}

async function checkWholeRow(row: EndpointRow, commit: Commit): Promise<EndpointRow> {
  const { d, old, budget } = commit;
  await checkRoutingHeaders(row, commit);
  checkOAuth2Client(row, old);
  if (row.destination) await checkFitsDestination(row, commit);
  checkConflicts(row, old);
  checkChatUrl(row, commit);
  if (row.filter !== old?.filter && d.filterReviewer) await checkFilterFits(d, row, d.filterReviewer, budget);
  // The reserve covers the reason, so that a full row can still be disabled.
  checkRowSize(old ? { ...row, disabled_reason: old.disabled_reason } : row);
  return row;
}

/**
 * Every setting of the operation in the order of the list, except for those in `last`. A new setting needs no entry
 * there: `last` fixes which of two errors is reported, and the order of a stored row's properties.
 */
const stepsOf = (on: Operation, last: Step[][]): Step[] => [
  ...namesOn(on).filter((name) => !last.flat().includes(name)),
  ...last.flat(),
];

const RETRIES: Step[] = ["retry_schedule", "timeout_seconds", "success_statuses"];
/** `auth` needs the row's headers and its old signature, and `tls` needs `auth`. */
const CREDENTIALS: Step[] = ["legacy_signature", "auth", "tls"];

const STEPS: Record<Operation, Step[]> = {
  create: stepsOf("create", [
    // A taken name is reported before the limit, so that a repeated create gets the same 409.
    ["catch_up", "metadata", "external_id", claimNames, takeRoom],
    [...RETRIES, "transformation", "body", "svix_headers", "channels", withOrder],
    ["delivery_control", "require_verification", "signature_versions", "headers"],
    [...CREDENTIALS, "source", checkWholeRow],
  ]),
  update: stepsOf("update", [
    [...RETRIES, "delivery_control", "require_verification", "channels", "catch_up"],
    ["metadata", "external_id", "headers", "body", "svix_headers", "signature_versions"],
    [...CREDENTIALS, "source", checkWholeRow, withOrder, claimNames, takeRoom],
  ]),
};

/** The row with the checked values. `commit` gets the checks and writes that go with it. @throws ApiError */
export async function applySettings(row: EndpointRow, values: Values, commit: Commit): Promise<EndpointRow> {
  for (const step of STEPS[commit.old ? "update" : "create"]) {
    if (typeof step === "function") row = await step(row, commit);
    else {
      const { apply, show, traits: { since } } = declared(step);
      row = await apply?.(row, values[step], commit) ?? row;
      const needsVersion = since !== null && values[step] !== undefined && (!show || isSet(step, row));
      if (needsVersion) requireVersion(commit.d.schema, since, step);
    }
  }
  return row;
}
