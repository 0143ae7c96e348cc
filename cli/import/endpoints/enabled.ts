/** Decides whether an imported endpoint is enabled: by its gaps, by Svix, and by what a person has done here. */
import type { Json } from "../../api.ts";
import type { Findings } from "../findings.ts";
import type { Merge } from "../merge.ts";
import type { RecordedContext } from "../records.ts";
import type { Problem, Subject } from "../report.ts";
import { unknownFieldsOf } from "../source/known_fields.ts";
import { type Changes, withCredentialsAfter } from "./changes.ts";
import { type GapInput, gapsOf } from "./gaps.ts";
import { CAUSE, isEnabledDespite } from "./stop.ts";
import type { WantedEndpoint } from "./translate.ts";

/** Gaps are waived by `--enable-anyway`, and for an endpoint that is enabled while Svix's side of them is as it was. */
export function judgeGaps(
  ctx: RecordedContext,
  to: { endpoints: readonly Json[]; unknownFields: readonly string[] },
  { subject, row, details, here }: { subject: Subject } & Pick<GapInput, "row" | "details" | "here">,
  { wanted, changes, hasTransformation }: {
    wanted: WantedEndpoint;
    changes: Changes;
    hasTransformation: boolean;
  },
  merge: Merge,
): { gaps: Problem[]; isWaived: boolean } {
  const unknownFields = [
    ...new Set([...to.unknownFields, ...unknownFieldsOf("endpoint", row), ...details.unknownFields]),
  ];
  const inSvix = {
    row,
    details,
    wanted,
    unknownFields,
    here: undefined,
    hasTransformation: false,
    siblings: [],
  };
  const cause = gapsOf(inSvix).map(({ reason }) => reason);
  merge.record(CAUSE, cause);
  const gaps = gapsOf({
    ...inSvix,
    unknownFields: unknownFields.filter((field) => !ctx.report.accepts(field)),
    here: here && withCredentialsAfter(here, changes.patch),
    hasTransformation,
    siblings: to.endpoints,
  });
  const isWaived = [row.id, "all"].some((id) => ctx.options.enableAnyway.includes(id)) ||
    !changes.isMoved && !merge.rules.overwrites && isEnabledDespite(ctx, subject, here, cause);
  return { gaps, isWaived };
}

export function enabledAfter(
  here: Json,
  wanted: WantedEndpoint,
  hasOpenGap: boolean,
  merge: Merge,
  found: Findings,
): boolean {
  if (hasOpenGap) {
    // One that a person has disabled stays so when the gap closes.
    if (merge.rules.last === undefined || here.enabled) merge.record("enabled", false);
    return false;
  }
  if (here?.enabled === false && here.disabled_reason !== "manual" && wanted.enabled) {
    found.notes.push(`It stays disabled: the service disabled it (${here.disabled_reason}).`);
    return false;
  }
  return merge.takes("enabled", here?.enabled ?? null, wanted.enabled) ? wanted.enabled : here.enabled;
}
