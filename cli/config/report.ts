/** The differences between a file and the service, as text. Pure. */
import { MASK } from "../../lib/http/auth/credentials.ts";
import { describeBreaking } from "../types/breaking/changes.ts";
import { pathOf } from "./entries.ts";
import type { Change } from "./plan.ts";

const SIGNS: Record<Change["action"], string> = { create: "+", update: "~", delete: "-", keep: "?" };

export function report(changes: readonly Change[], isApplied: boolean): string {
  if (changes.length === 0) return "The service matches the file.";
  const counts = ["create", "update", "delete"].map((verb) =>
    `${changes.filter(({ action }) => action === verb).length} ${isApplied ? `${verb}d` : `to ${verb}`}`
  );
  const risks = isApplied ? [] : changes.flatMap(risksOf);
  return [
    ...changes.flatMap(linesOf),
    "",
    `${counts.join(", ")}.`,
    ...risks.length > 0
      ? ["", "apply asks first, and needs --yes in a script:", ...risks.map((risk) => `  ${risk}`)]
      : [],
  ].join("\n");
}

function linesOf(change: Change): string[] {
  const { section, action, fields, breaking } = change;
  const note = action === "keep"
    ? " is not in the file (--prune deletes it)"
    : section === "policies" && action === "create"
    ? " (a new tenant)"
    : "";
  return [
    `${SIGNS[action]} ${pathOf(change)}${note}`,
    ...fields.map((one) => `    ${one.field}: ${describeValues(one.old, one.new)}`),
    ...breaking.map((one) => `    ! ${describeBreaking(one)}`),
  ];
}

/** What of a change can break a program, or lose or leak data. */
export function risksOf(change: Change): string[] {
  const path = pathOf(change);
  if (change.action === "delete") return [`${path} is deleted`];
  return [
    ...change.breaking.map((one) => `${path}: ${describeBreaking(one)}`),
    ...erasureRisks(path, change.erased),
    ...change.has_unnamed_scope
      ? [`${path} is new and gets every customer's events (all_tenants: true in its entry confirms that)`]
      : [],
    ...change.fields.flatMap(({ field, old, new: next }) => {
      if (field === "secret") return `${path} gets a new signing secret`;
      if (field === "secrets" && old !== null && next !== null) return `${path} loses its current secrets`;
      if (field === "payload_version") return `${path} gets its events in another payload version`;
      if (field === "body" && change.action === "update") return `${path} gets another request body`;
      if (field === "paused" && next === true) return `${path} is paused until its URL is verified`;
      if (field === "enabled" && next === false) return `${path} is disabled`;
      return field === "retention.events_days" && Number(next) < Number(old)
        ? `${path} gets a shorter retention`
        : [];
    }),
  ];
}

export const erasureRisks = (path: string, erased: readonly string[]): string[] =>
  erased.length === 0 ? [] : [`${path} loses what the file does not have: ${erased.join(", ")}`];

function describeValues(old: unknown, next: unknown): string {
  const [from, to] = [old, next].map((value) => JSON.stringify(value));
  if (from !== to && old !== MASK && next !== MASK) return `${from} -> ${to}`;
  return old === null ? "added" : next === null ? "removed" : "changed";
}
