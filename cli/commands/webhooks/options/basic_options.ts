/** An endpoint's URL, subscriptions, description and headers on the command line. */
import { plainSettings } from "../../../../actors/accounts/endpoints/settings/all.ts";
import type { Line } from "../../../command.ts";
import { shownUrl } from "./chat_options.ts";
import { headersOf } from "./header_options.ts";
import { jsonOption, type OptionGroup } from "../option_group.ts";
import { plainOptions } from "./plain_options.ts";
import { entriesOf } from "../../../option_warnings.ts";

const description = plainOptions({ description: plainSettings().description });

export const basicOptions: OptionGroup = {
  options: {
    url: { value: "URL", about: "where deliveries go" },
    events: { value: "A,B", about: "event types, or * for all (a new endpoint's default)" },
    identities: { value: "IDN,IDN", about: "only events of these identities" },
    channels: { value: "A,B", about: "only events with one of these channels" },
    filter: { value: "JSON", about: "only events whose data passes it" },
    "payload-version": { value: "NAME", about: "the payload version (a new endpoint's default: the last)" },
    ...description.options,
    header: { value: "'N: V'", about: "a header that every delivery carries; the others stay", many: true },
  },
  unset: {
    source: "source",
    identities: "identity_ids",
    channels: "channels",
    filter: "filter",
    ...description.unset,
    header: "headers",
  },
  fields(line: Line): Record<string, unknown> {
    return {
      url: line.text("url"),
      events: line.list("events"),
      identity_ids: line.list("identities"),
      channels: line.list("channels"),
      filter: jsonOption(line, "filter", '{"amount":{"$gte":100}}'),
      payload_version: line.text("payload-version"),
      ...description.fields(line),
      headers: entriesOf("header", headersOf(line, "header")),
    };
  },
  show: (webhook) => [
    ["url", shownUrl(webhook)],
    ["integration", webhook.integration],
    ...description.show(webhook),
    ["source", webhook.source],
    ["events", webhook.events.join(", ")],
    ["identities", webhook.identity_ids?.join(", ")],
    ["channels", webhook.channels?.join(", ")],
    ["filter", webhook.filter && JSON.stringify(webhook.filter)],
    ["payload version", webhook.payload_version],
    ["headers", Object.keys(webhook.headers ?? {}).join(", ") || null],
    ["ordered", webhook.ordering && `by ${webhook.ordering}; on dead: ${webhook.on_dead ?? "continue"}`],
  ],
};
