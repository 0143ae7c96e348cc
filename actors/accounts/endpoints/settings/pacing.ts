/** The settings that decide when an endpoint gets its events: its rate, its order, and whether it is enabled or paused. */
import * as z from "zod";
import { parseRate } from "../../../../lib/text/rate_words.ts";
import { setRow } from "../../../../lib/store/kv.ts";
import { endpointKeys, endpointRow, perSecond } from "../../../../lib/store/rows/endpoints.ts";
import { withoutStreak } from "../../../delivery/endpoints/health.ts";
import { withThrottleLifted } from "../../../delivery/endpoints/throttle.ts";
import { isGone } from "../limit.ts";
import { nullableColumn, setting } from "./setting.ts";

export const pacingSettings = {
  max_per_second: setting({
    label: "Rate limit",
    traits: { audit: "value", change: null, feature: "delivery_settings", kinds: "all", since: null },
    given: perSecond.nullable().meta({
      description: "Requests a second, over all instances. It may be a fraction: 0.5 is 30 a minute.",
    }).optional(),
    ...nullableColumn("max_per_second"),
    // The column's schema has no bounds, so that a value from before a change of bounds fits too.
    shown: z.nonoptional(endpointRow.shape.max_per_second),
    plain: {
      section: "general",
      help: "Requests per second: 0.5 is 30 a minute.",
      // A number input drops a decimal comma in some browsers.
      input: { inputmode: "decimal" },
      parse: (text) => parseRate(text) ?? undefined,
      option: { value: "N", about: "requests a second at most; 0.5 is 30 a minute" },
    },
  }),
  ordering: setting({
    label: "Ordering",
    traits: { audit: "value", change: null, feature: "delivery_settings", kinds: "all", since: null },
    given: z.enum(["owner"]).nullable().meta({
      description:
        "`owner`: an owner's next event is sent when the previous one has ended. Other owners are not blocked.",
    }).optional(),
    ...nullableColumn("ordering"),
    shown: z.nonoptional(endpointRow.shape.ordering),
    plain: {
      section: "general",
      help: "An owner is what events are about, such as one invoice. A failing event delays only that owner.",
      choices: { "": "Any order (fastest)", owner: "In sequence for each owner" },
      option: { name: "ordered", sets: "owner", about: "send each owner's events one after the other" },
    },
  }),
  on_dead: setting({
    label: "After a failed event",
    traits: { audit: "value", change: null, feature: "delivery_settings", kinds: "all", since: null },
    given: z.enum(["continue", "stop"]).nullable().meta({
      description:
        "With `ordering`. `stop`: a dead or missed event stops its owner until it is sent again or skipped. Otherwise the next one is sent.",
    }).optional(),
    ...nullableColumn("on_dead"),
    shown: z.nonoptional(endpointRow.shape.on_dead),
    plain: {
      section: "general",
      help: "Only with ordering. A stopped owner waits until you resend or skip the failed event.",
      choices: { "": "Send the next event", stop: "Stop its owner" },
      option: {
        value: "WHAT",
        about: "with ordering: whether a dead event blocks its owner",
        choices: ["continue", "stop"],
      },
    },
  }),
};

export const stateSettings = {
  /** Enabling resets the streak and the reason. Disabling is `manual`. */
  enabled: setting({
    label: "Enabled",
    traits: { audit: "value", change: null, feature: null, kinds: "all", since: null },
    create: z.boolean().optional().meta({ description: "False creates it disabled. Default: true." }),
    update: z.boolean().optional(),
    async apply(row, enabled, { d, old, checks, writes }) {
      // One that is gone stays so. With another reason it would need room under the limit.
      if (enabled === undefined || !enabled && isGone(row)) return row;
      const health = enabled && old ? await d.kv.get(endpointKeys.health(row.id)) : null;
      if (health?.value && health.value.consecutive_failures > 0) {
        checks.push({ key: health.key, versionstamp: health.versionstamp });
        writes.push(setRow(endpointKeys.health(row.id), withoutStreak(health.value)));
      }
      return { ...row, enabled, disabled_reason: enabled ? null : "manual" };
    },
    shown: z.boolean(),
    show: (row) => row.enabled,
  }),
  /** A receiver's `Retry-After` ends when the endpoint is resumed, enabled, disabled or given another URL. */
  paused: setting({
    label: "Paused",
    traits: { audit: "value", change: null, feature: null, kinds: "all", since: null },
    update: z.boolean().optional().meta({
      description: "A paused endpoint gets nothing, loses nothing and uses up no attempts. " +
        "`false` also ends the wait that its receiver asked for (`throttled_until`).",
    }),
    apply(row, paused, { d, old }) {
      const paused_at = paused === undefined ? row.paused_at : paused ? row.paused_at ?? d.now() : null;
      const lifts = paused === false || row.url !== old?.url || row.enabled !== old.enabled;
      return { ...lifts ? withThrottleLifted(row) : row, paused_at };
    },
    show: (row) => Boolean(row.paused_at),
  }),
};
