/** `pmail doctor`: checks everything that a delivery needs, and says how to fix what is wrong. */
import { type Finding, SKIPPABLE, summaryLine } from "../../actors/doctor/finding.ts";
import { type Command, CommandLineError } from "../command.ts";
import { examineOffline } from "../doctor/offline.ts";
import { examineOverApi } from "../doctor/over_api.ts";

const MARKS = { ok: "✓", warning: "!", failed: "✗" } as const;

export const doctorCommand: Command = {
  name: "doctor",
  kind: "offline",
  summary: "check everything a delivery needs; exit 1 when something fails",
  options: {
    api: { about: "have the running service check itself (PM_URL, PM_API_KEY), as on Cloudflare Workers" },
    skip: { value: "A,B", about: "leave out: dns, endpoints, smtp; with --api also concurrency" },
  },
  examples: [
    "pmail doctor",
    "pmail doctor --api",
    "pmail doctor --json | jq '.findings[] | select(.status != \"ok\")'",
  ],
  async run(line) {
    const isOverApi = line.has("api"), skip = new Set(line.list("skip"));
    const known: string[] = SKIPPABLE.filter((name) => isOverApi || name !== "concurrency");
    if ([...skip].some((name) => !known.includes(name))) {
      throw new CommandLineError(`--skip must be among ${known.join(", ")}`);
    }
    const findings = isOverApi ? await examineOverApi(line, skip) : await examineOffline(line.host, skip);
    const count = (status: Finding["status"]) =>
      findings.filter((finding) => finding.status === status).length;
    const summary = { ok: count("ok"), warnings: count("warning"), failed: count("failed") };
    const lines = findings.map(({ check, status, found, mend }) =>
      `${MARKS[status]} ${check}: ${found}${mend === null ? "" : `\n    ${mend}`}`
    );
    lines.push("", summaryLine(summary));
    line.answer({ ...summary, findings }, lines.join("\n"));
    return summary.failed === 0 ? 0 : 1;
  },
};
