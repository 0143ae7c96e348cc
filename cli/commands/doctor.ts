/** `pmail doctor`: checks everything that a delivery needs, and says how to fix what is wrong. */
import { type Finding, summaryLine } from "../../actors/doctor/finding.ts";
import { type Command, CommandLineError } from "../command.ts";
import { examineOffline } from "../doctor/offline.ts";

const MARKS = { ok: "✓", warning: "!", failed: "✗" } as const;

export const doctorCommand: Command = {
  name: "doctor",
  kind: "offline",
  summary: "check everything a delivery needs; exit 1 when something fails",
  options: { skip: { value: "A,B", about: "leave out: dns, endpoints, smtp" } },
  examples: ["pmail doctor", "pmail doctor --json | jq '.findings[] | select(.status != \"ok\")'"],
  async run(line) {
    const skip = line.list("skip") ?? [];
    const unknown = skip.find((name) => !["dns", "endpoints", "smtp"].includes(name));
    if (unknown !== undefined) throw new CommandLineError("--skip must be among dns, endpoints, smtp");
    const findings = await examineOffline(line.host, new Set(skip));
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
