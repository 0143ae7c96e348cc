/** What a key sees of the change before an incident, and the words for it. Pure. */
import * as z from "zod";
import type { Failure } from "../../../lib/store/rows/troubles.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import type { EndpointRow, HealthRow } from "../../../lib/store/rows/endpoints.ts";
import { type ChangeKind, changeKind } from "../../../lib/store/rows/request_changes.ts";
import { actorViewer } from "../../accounts/audit/show.ts";
import { holds } from "../../accounts/model/reach.ts";
import { showActor } from "../../audit/actor.ts";
import { actorText } from "../../audit/actor_text.ts";
import { isShownTo } from "../../event_types/labels.ts";
import type { Change } from "./find.ts";
import { untriedKind } from "./suspects.ts";

export const changeShown = z.object({
  kind: changeKind,
  summary: z.string().meta({ description: "Such as `The URL was changed`." }),
  at: z.iso.datetime(),
  by: z.string().nullable().meta({
    description: "Who made it. A name needs `audit:read`. Null: nobody did, or the key may not know.",
  }),
});
export type ChangeShown = z.infer<typeof changeShown>;

const WORDS: Readonly<Record<ChangeKind, [sentence: string, short: string]>> = {
  destination: ["The destination was changed", "Destination changed"],
  url: ["The URL was changed", "URL changed"],
  auth: ["The credentials were changed", "Credentials changed"],
  tls: ["The certificates were changed", "Certificates changed"],
  headers: ["The headers were changed", "Headers changed"],
  secret: ["The secret was rotated", "Secret rotated"],
  overlap: ["The previous secret’s overlap was ended", "Overlap ended"],
  signatures: ["The signatures were changed", "Signatures changed"],
  code: ["The transformation was changed", "Transformation changed"],
  format: ["The request format was changed", "Request format changed"],
  payload_version: ["The payload version was changed", "Payload version changed"],
  timeout: ["The timeout was changed", "Timeout changed"],
  success_statuses: ["The success statuses were changed", "Success statuses changed"],
  schema: ["The schema was changed", "Schema changed"],
};

function summaryOf({ kind, type, audit }: Change): string {
  if (type !== undefined) return `The schema of ${type.name} was changed`;
  return audit === null ? "The previous secret’s overlap ended" : WORDS[kind][0];
}

/** The key learns no more than the endpoint's history or its own audit log tells it. */
function authorOf(key: KeyRow, { actor, audit, type }: Change): string | null {
  if (actor === null || key.level === "identity") return null;
  const isInReach = key.level === "platform" || [key.level, "tenant"].includes(audit!.scope.level);
  if (type !== undefined && !(isInReach && holds(key, "audit:read"))) return null;
  const shown = showActor(actor, actorViewer(key)), text = actorText(shown);
  if (shown.type === "key" && text === shown.name) return `the key “${text}”`;
  if (text === shown.name || text === shown.email) return text;
  return `${/^(An?|The|Portal user) /.test(text) ? "" : "the "}${text[0]!.toLowerCase()}${text.slice(1)}`;
}

/** @param key one that reaches the endpoint */
export function showChange(key: KeyRow, change: Change | null | undefined): ChangeShown | null {
  if (!change || change.type && !(holds(key, "events:read") && isShownTo(key, change.type))) return null;
  const { kind, at } = change;
  return { kind, summary: summaryOf(change), at: new Date(at).toISOString(), by: authorOf(key, change) };
}

/** `URL changed, not tried yet`. It replaces the cause of the last failure, which had the former settings. */
export function untriedText(
  row: EndpointRow,
  health: HealthRow | null,
  last: Failure | null = null,
): string | null {
  const kind = untriedKind(row, health, last);
  return kind && `${WORDS[kind][1]}, not tried yet`;
}
