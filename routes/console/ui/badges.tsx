/** The statuses of deliveries and endpoints. A status is always an icon and a word, never a colour alone. */
import type { Html } from "../table.ts";
import { Icon, type IconName } from "./icon.tsx";

export type Tone = "ok" | "warn" | "bad" | "info" | "idle";

export const TONE_ICONS: Readonly<Record<Tone, IconName>> = {
  ok: "check",
  warn: "triangleAlert",
  bad: "circleX",
  info: "info",
  idle: "circleMinus",
};

const STATUSES = {
  pending: ["idle", "clock"],
  retrying: ["warn", "rotateCw"],
  delivered: ["ok", "check"],
  failed: ["bad", "circleX"],
  skipped: ["idle", "circleMinus"],
  cancelled: ["idle", "x"],
  rejected: ["bad", "circleX"],
  new: ["idle", "clock"],
  healthy: ["ok", "check"],
  degraded: ["warn", "triangleAlert"],
  failing: ["bad", "circleX"],
  recovering: ["info", "trendingUp"],
  paused: ["idle", "pause"],
  disabled: ["idle", "circleMinus"],
  deleted: ["idle", "x"],
} as const satisfies Record<string, [Tone, IconName]>;

export type Status = keyof typeof STATUSES;

export const toneOf = (status: Status): Tone => STATUSES[status][0];
export const statusWord = (status: Status): string => status[0]!.toUpperCase() + status.slice(1);

/** @param quiet for lists, where a good status has no background */
export function StatusBadge({ status, quiet = false }: { status: Status; quiet?: boolean }): Html {
  const [tone, icon] = STATUSES[status];
  return (
    <span class={`badge ${tone}${quiet && tone === "ok" ? " quiet" : ""}`} data-status={status}>
      <Icon name={icon} />
      {statusWord(status)}
    </span>
  );
}

/** A state of something else, such as a key or an outbox. */
export const Pill = ({ tone, children }: { tone: Tone; children?: Html }): Html => (
  <span class={`badge ${tone}`}>
    <Icon name={TONE_ICONS[tone]} />
    {children}
  </span>
);

/** `CR` for Copperleaf Retail. */
export const Initials = ({ name }: { name: string }): Html => (
  <span class="tile" aria-hidden="true">
    {name.match(/(?<![\p{L}\p{M}\p{N}'’])[\p{L}\p{N}]/gu)?.slice(0, 2).join("").toUpperCase()}
  </span>
);
