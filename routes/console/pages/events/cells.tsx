/** What lists show of an event: its status, its payload's first values, and a response. */
import type { DeliveryStatus } from "../../../../actors/delivery/history/progress.ts";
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
