/** An endpoint's payload version. Its row keeps the earlier ones too, because an event stays in the version of its time (O3). */
import { invalidState } from "../../../../lib/errors.ts";
import { versionName, versionNamed } from "../../../../lib/events/payload_versions.ts";
import { DAY_MS, REPLAY_WINDOW_MS } from "../../../../lib/limits.ts";
import { readVersions } from "../../../../lib/store/events/version_list.ts";
import { type PayloadPin, PIN_LEAD_MS } from "../../../../lib/store/rows/payload_versions.ts";
import { setting } from "./setting.ts";

const MAX_PINS = 30;

function withRoom(pins: PayloadPin[], now: number): PayloadPin[] {
  if (pins.length < MAX_PINS) return pins;
  if (pins[1]!.from < now - REPLAY_WINDOW_MS) return pins.slice(1);
  throw invalidState(
    `Cannot change the payload version: the endpoint has had ${MAX_PINS} in ${
      REPLAY_WINDOW_MS / DAY_MS
    } days.`,
    "Try again later, or create another endpoint. A test can be sent in any version without a change.",
  );
}

const schema = versionName.optional().meta({
  description:
    "One of `GET /v1/payload-versions`; absent while there are none. A new endpoint has the last. " +
    "A change applies to later events: retries and resends keep their version.",
});

export const payload_version = setting({
  label: "Payload version",
  traits: { audit: "value", change: "payload_version", feature: null, kinds: "all", since: null },
  given: schema,
  async apply(row, name, { d, old }) {
    if (old && name === undefined) return row;
    const listed = d.plannedVersions ?? await readVersions(d.kv),
      pins = row.payload_pins ?? [],
      now = d.now();
    const version = name === undefined ? listed.at(-1) : versionNamed(listed, name), last = pins.at(-1);
    if (version === undefined || version.rank === last?.rank && version.name === last.name) return row;
    return {
      ...row,
      payload_pins: [...withRoom(pins, now), { ...version, from: old ? now + PIN_LEAD_MS : 0 }],
    };
  },
  shown: schema,
  show: (row) => row.payload_pins?.at(-1)?.name,
});
