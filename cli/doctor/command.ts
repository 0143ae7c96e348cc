/** `pylota-webhooks doctor`: checks everything that a delivery needs, and says how to fix what is wrong. */
import { type Finding, ok, SKIPPABLE, summaryLine } from "../../actors/doctor/finding.ts";
import { parseSettings } from "../../lib/settings/config.ts";
import { type Command, CommandLineError } from "../command.ts";
import { deepRequestOf, examineDeep } from "./deep.ts";
import { examineOffline } from "./offline.ts";
import { examineOverApi } from "./over_api.ts";
import { announceStore } from "../store_target.ts";
import { refuseStoreConflict } from "../target_conflict.ts";
import { announceService } from "../service_target.ts";

const MARKS = { ok: "✓", warning: "!", failed: "✗" } as const;
/** If one of these checks fails, `--deep` cannot reach the store. */
const NEEDED_BY_DEEP = ["configuration", "store", "schema", "service", "API key"];

const MAX_PASSED_ENDPOINTS = 5;

/** Many endpoints that passed become one line, so that they do not hide a problem. */
export function condensed(findings: readonly Finding[]): readonly Finding[] {
  const others = findings.filter(({ check, status }) => check !== "endpoint" || status !== "ok");
  const passed = findings.length - others.length;
  if (passed <= MAX_PASSED_ENDPOINTS) return findings;
  return [...others, ok("endpoints", `${passed} URLs passed the connection check; --json lists them`)];
}

export const doctorCommand: Command = {
  name: "doctor",
  kind: "offline",
  summary: "check everything a delivery needs; exit 1 when something fails",
  options: {
    api: {
      about: "have the running service check itself (PYLOTA_URL, PYLOTA_KEY), as on Cloudflare Workers",
    },
    skip: { value: "A,B", about: "leave out: dns, endpoints, smtp; with --api also concurrency" },
    deep: { about: "also check the store for damage, and queue deliveries that have no result and no job" },
    since: { value: "TIME", about: "with --deep: events from this time on, or this age (default 30d)" },
    until: { value: "TIME", about: "with --deep: events before this time (default now)" },
    "dry-run": { about: "with --deep: change nothing; exit 1 if a delivery was dropped" },
  },
  examples: [
    "pylota-webhooks doctor",
    "pylota-webhooks doctor --api",
    "pylota-webhooks doctor --deep --since 2h",
    "pylota-webhooks doctor --json | jq '.findings[] | select(.status != \"ok\")'",
  ],
  async run(line) {
    const isOverApi = line.has("api"), skip = new Set(line.list("skip"));
    const known: string[] = SKIPPABLE.filter((name) => isOverApi || name !== "concurrency");
    if ([...skip].some((name) => !known.includes(name))) {
      throw new CommandLineError(`--skip must be among ${known.join(", ")}`);
    }
    const request = deepRequestOf(line);
    if (!isOverApi) refuseStoreConflict(line);
    const findings = isOverApi ? await examineOverApi(line, skip) : await examineOffline(line.host, skip);
    const isBlocked = findings.some(({ check, status }) =>
      status === "failed" && NEEDED_BY_DEEP.includes(check)
    );
    if (request !== null && !request.dry_run && !isBlocked) {
      await (isOverApi
        ? announceService(line)
        : announceStore(line, parseSettings(line.host.env(), line.host).store));
    }
    const deep = request === null || isBlocked ? null : await examineDeep(line, request);
    findings.push(...deep?.findings ?? []);
    const count = (status: Finding["status"]) =>
      findings.filter((finding) => finding.status === status).length;
    const summary = { ok: count("ok"), warnings: count("warning"), failed: count("failed") };
    const lines = condensed(findings).map(({ check, status, found, mend }) =>
      `${MARKS[status]} ${check}: ${found}${mend === null ? "" : `\n    ${mend}`}`
    );
    lines.push("", summaryLine(summary));
    line.answer({ ...summary, findings, ...deep && { deep: deep.report } }, lines.join("\n"));
    return summary.failed === 0 ? 0 : 1;
  },
};
