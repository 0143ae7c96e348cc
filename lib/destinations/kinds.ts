/** Every destination kind, by the name that the API and the store use. */
import type { EndpointRow } from "../store/rows/endpoints.ts";
import { discord } from "./discord/kind.ts";
import { eventbridge } from "./eventbridge/kind.ts";
import type { DestinationKind } from "./kind.ts";
import { s3 } from "./s3/kind.ts";
import { slack } from "./slack/kind.ts";
import { sns } from "./sns/kind.ts";
import { sqs } from "./sqs/kind.ts";
import { teams } from "./teams/kind.ts";
import { webhook } from "./webhook/kind.ts";

export const DESTINATION_KINDS = {
  webhook,
  slack,
  teams,
  discord,
  sqs,
  sns,
  eventbridge,
  s3,
} satisfies Record<string, DestinationKind>;

type Kinds = typeof DESTINATION_KINDS;
/** The names of the kinds that are a `T`. */
export type KindName<T = unknown> = { [N in keyof Kinds]: Kinds[N] extends T ? N : never }[keyof Kinds];

export const kindNameOf = (row: Pick<EndpointRow, "integration" | "destination">): KindName =>
  (row.destination?.kind ?? row.integration ?? "webhook") as KindName;

export const kindOf = (row: Pick<EndpointRow, "integration" | "destination">): DestinationKind =>
  DESTINATION_KINDS[kindNameOf(row)];

/** What people call an endpoint's destination: `Slack`, `S3-compatible storage`. */
export const kindTitle = (row: Pick<EndpointRow, "integration" | "destination">): string =>
  kindOf(row).otherTitle?.(row.destination) ?? kindOf(row).title;
