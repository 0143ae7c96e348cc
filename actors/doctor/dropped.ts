/** The findings of `doctor --deep`. */
import { DOUBTS, type RepairReport } from "../delivery/repair/report.ts";
import { failed, type Finding, ok, warning } from "./finding.ts";

export const DROPPED = "dropped deliveries";
const UNCERTAIN = "uncertain deliveries";
/** Events that one finding names. */
const MAX_NAMED = 5;

const counted = (count: number, one: string, many: string): string => `${count} ${count === 1 ? one : many}`;

export const droppedFindings = (
  report: RepairReport,
): Finding[] => [ofDropped(report), ...ofUncertain(report)];

function ofDropped({ events, dropped, repaired }: RepairReport): Finding {
  const among = `in ${counted(events, "event", "events")}`;
  if (dropped === 0) return ok(DROPPED, `none found ${among}`);
  if (repaired < dropped) {
    const fix =
      "Run pylota-webhooks doctor --deep without --dry-run. A service with --no-deliveries repairs nothing.";
    return failed(DROPPED, `${dropped} found ${among}, and not repaired`, fix);
  }
  const next = "A running service takes them up within a minute. A retry keeps its scheduled time.";
  return warning(DROPPED, `${dropped} found ${among}, and repaired`, next);
}

function ofUncertain({ uncertain, uncertain_examples: examples }: RepairReport): Finding[] {
  const groups = Map.groupBy(examples, ({ webhook_id, reason }) => `${webhook_id} ${reason}`);
  const findings = Array.from(groups.values(), (group) => {
    const { webhook_id, reason } = group[0]!,
      named = group.slice(0, MAX_NAMED).map(({ event_id }) => event_id);
    return warning(
      UNCERTAIN,
      `${webhook_id} has no final result for ${counted(group.length, "event", "events")}. ` +
        `Nothing was sent, because ${DOUBTS[reason]}`,
      `If the endpoint should get them, run: pylota-webhooks endpoints replay ${webhook_id} --event ${
        named.join(" --event ")
      }` +
        (group.length > MAX_NAMED ? " (--json lists the others)" : ""),
    );
  });
  const more = uncertain - examples.length;
  if (more > 0) {
    findings.push(
      warning(UNCERTAIN, `${more} more are not listed`, "Narrow the range with --since and --until."),
    );
  }
  return findings;
}
