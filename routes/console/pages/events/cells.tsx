/** What lists show of an event: its status, its payload's first values, and a response. */
import type { DeliveryStatus } from "../../../../actors/delivery/history/status.ts";
import type { Excerpt } from "../../../../lib/search/excerpt.ts";
import { escapeBidi } from "../../format.ts";
import type { Html } from "../../table.ts";
import type { Status } from "../../ui/kit.ts";

/** By the API's name. */
export const STATUS_OF: Readonly<Record<DeliveryStatus | "none", Status>> = {
  failed: "failed",
  missed: "failed",
  retrying: "retrying",
  waiting: "pending",
  succeeded: "delivered",
  cancelled: "cancelled",
  skipped: "skipped",
  none: "skipped",
};

export const ExcerptText = ({ lead, rest }: Excerpt): Html => (
  <code>{lead && <b>{escapeBidi(lead)}</b>} {escapeBidi(rest)}</code>
);

/** The endpoint's page, with this attempt of the event open. */
export const deliveryPath = (endpoint: string, event: string, { attempt }: { attempt: number }): string =>
  `/console/endpoints/${endpoint}?event=${event}&attempt=${attempt}#detail`;

/** Looks like `evt_…2PA2NQ`. Its text, which a click selects, is the whole id. */
export const ShortId = ({ id }: { id: string }): Html => (
  <code class="muted short-id" title={id}>
    {id.slice(0, 4)}
    <span>
      <span>{id.slice(4, -6)}</span>
    </span>
    {id.slice(-6)}
  </code>
);

/** A test is stored as a `webhook.test`, whichever type's example it has `sent`. */
export const TypeName = ({ type, sent = type }: { type: string; sent: string | undefined }): Html => (
  <code>{sent === type ? type : `${sent} (test)`}</code>
);
