/** What is found out about one row on the way, and goes into the report once the row is written. */
import type { Problem, Report, Subject } from "./report.ts";

export const FIX_IN_SVIX = "Change it in Svix, then run the import again.";

export class Findings {
  readonly notes: string[] = [];
  readonly problems: Problem[] = [];
  /** Each with the name by which `--accept` takes it. */
  readonly losses: [name: string, Problem][] = [];

  noteRate(perSecond: number | null | undefined, where = "here"): void {
    if (!perSecond) return;
    this.notes.push(
      `Its rate of ${perSecond} per second is enforced ${where}, which Svix's open-source server does not do. ` +
        "To lift it, remove it in Svix and run the import again.",
    );
  }

  addCutText(field: string, maxChars: number): void {
    this.losses.push(["long-text", {
      reason: `Its ${field} is cut to ${maxChars} characters.`,
      fix: "Shorten it in Svix.",
    }]);
  }

  /** @param consequence a sentence that says what the import does about them */
  addUnknownFields(fields: readonly string[], consequence: string): void {
    for (const field of fields) {
      this.losses.push([field, {
        reason: `Its field ${field} is unknown to this import, and is not copied.`,
        fix: `${consequence} Look the field up in Svix's documentation.`,
      }]);
    }
  }

  addTo(report: Report, subject: Subject): void {
    for (const note of this.notes) report.note(subject, note);
    for (const problem of this.problems) report.problem(subject, problem);
    for (const [name, loss] of this.losses) report.loss(subject, name, loss);
  }
}
