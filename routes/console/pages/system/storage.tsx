/** How much a tenant stores, or how full the disk is: a warning, and a card with the figures. */
import {
  DISK_LOW_SHARE,
  DISK_WARNING_SHARE,
  QUOTA_WARNING_SHARE,
} from "../../../../actors/outbox/storage/limits.ts";
import type { Usage } from "../../../../actors/outbox/storage/storage.ts";
import type { DiskRoom } from "../../../../lib/runtime/ports.ts";
import { byteSize } from "../../../../lib/text/text.ts";
import type { Services } from "../../../server/services.ts";
import { plural } from "../../format.ts";
import type { Place } from "../../reach.ts";
import type { Html } from "../../table.ts";
import { Card, Facts, Note } from "../../ui/kit.ts";
import { holds } from "../../../../actors/accounts/model/reach.ts";
import type { KeyRow } from "../../../../lib/store/rows/control.ts";

export interface Stored {
  /** Of a tenant's place. */
  usage: Usage | null;
  /** Whether the key may read the usage through the API. Other visitors get only a warning. */
  showsFigures: boolean;
  /** Of the platform's place, if its store is a file. */
  room: DiskRoom | null;
  keptDays: number;
}

export async function storedAt(
  { storage }: Services,
  { scope, tenant }: Place,
  key: KeyRow,
): Promise<Stored> {
  const [usage = null] = tenant === null ? [] : await storage.usageOf([tenant]);
  return {
    usage,
    showsFigures: key.level !== "identity" && holds(key, "tenants:read"),
    room: scope.level === "platform" && holds(key, "platform:read") ? storage.disk.room : null,
    keptDays: tenant?.policy.retention.events_days ?? 0,
  };
}

const nearlyFull = ({ bytes, quota }: Usage): boolean =>
  quota !== null && bytes >= QUOTA_WARNING_SHARE * quota;

/** What a person has to do something about. */
export function StorageWarning({ stored }: { stored: Stored }) {
  const warning = warningOf(stored);
  return warning && <Note tone={warning[0]} title={warning[1]}>{warning[2]}</Note>;
}

type Warning = [tone: "warn" | "bad", title: string, text: string];

function warningWithoutFigures(usage: Usage): Warning | null {
  const fix = "Ask the operator of this service for more storage.";
  if (usage.refusal !== null) {
    return ["bad", "New events are rejected", `The storage for events is full. ${fix}`];
  }
  if (!nearlyFull(usage)) return null;
  return ["warn", "The storage is nearly full", `Once it is full, new events are rejected. ${fix}`];
}

function warningOf({ usage, showsFigures, room }: Stored): Warning | null {
  if (usage !== null) {
    if (!showsFigures) return warningWithoutFigures(usage);
    const take = `Events and types take ${byteSize(usage.bytes)}`,
      sooner = "Keep events for fewer days, or have";
    const quota = usage.quota === null ? "" : ` of the quota of ${byteSize(usage.quota)}`;
    if (usage.refusal?.details?.limit === "disk") {
      const text = `${take}, and the service's disk is nearly full. ${sooner} the disk enlarged.`;
      return ["bad", "New events are rejected", text];
    }
    if (usage.refusal !== null) {
      return ["bad", "New events are rejected", `${take}${quota}. ${sooner} the quota raised.`];
    }
    if (!nearlyFull(usage)) return null;
    const text = `${take}${quota}. Once it is reached, new events are rejected. ${sooner} the quota raised.`;
    return ["warn", "The storage is nearly full", text];
  }
  if (room === null || room.free > DISK_WARNING_SHARE * room.size) return null;
  const free = `${byteSize(room.free)} of ${byteSize(room.size)} are free`;
  const mend = "Enlarge the disk, or have tenants keep events for fewer days.";
  return room.free < DISK_LOW_SHARE * room.size
    ? ["bad", "The disk is nearly full", `${free}. A tenant that stores more than that is rejected. ${mend}`]
    : ["warn", "The disk is filling up", `${free}. Under a tenth, the largest tenants are rejected. ${mend}`];
}

export function StorageCard({ stored: { usage, showsFigures, room, keptDays } }: { stored: Stored }): Html {
  const own = showsFigures ? usage : null;
  const { bytes, quota } = own ?? { bytes: room && room.size - room.free, quota: room?.size ?? null };
  if (bytes === null) return null;
  const high = own ? QUOTA_WARNING_SHARE : 1 - DISK_WARNING_SHARE;
  return (
    <Card title={own ? "Storage" : "Disk"}>
      <Facts
        of={{
          Used: byteSize(bytes),
          Free: room && byteSize(room.free),
          [own ? "Quota" : "Size"]: quota === null ? "None" : byteSize(quota),
          Retention: own && plural(keptDays, "day"),
        }}
      />
      {quota
        ? <meter class="level" aria-label="Used" value={Math.min(1, bytes / quota)} high={high} />
        : null}
    </Card>
  );
}
