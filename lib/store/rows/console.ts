/** The console and the portal: sessions, links, branding, and the hourly figures behind the charts. */
import * as z from "zod";
import type { EndpointId, EventKey, Id, PartnerId, TenantId } from "../../ids.ts";
import { DAY_MS, MINUTE_MS } from "../../limits.ts";
import type { Key, Prefix } from "../key.ts";
import { actor } from "./audit.ts";
import { id, ms } from "./columns.ts";
import { permission } from "./control.ts";
import { attemptError } from "./attempts.ts";

/** An hour's figures: the 30 days of the longest chart, in any time zone. */
export const HOUR_KEPT_MS = 32 * DAY_MS;
/** Every time zone's offset is a multiple of it, and clocks change on one. */
export const QUARTER_MS = 15 * MINUTE_MS;

/** What the URL of a portal link asked for. `color` is like `#0f766e`. */
const appearance = z.object({ scheme: z.enum(["light", "dark"]).optional(), color: z.string().optional() });
export type Appearance = z.infer<typeof appearance>;

/**
 * A browser that signed in, under a keyed hash of its cookie. `lookup` names the API key or the person (`signInRow`)
 * it signed in as: when that access ends, the session ends, too. `portal` narrows it to what a portal link granted.
 */
export const sessionRow = z.object({
  lookup: z.string(),
  portal: z.object({
    link: id<Id<"portalLink">>(),
    tenant_id: id<TenantId>(),
    permissions: z.array(permission),
    feature_flags: z.array(z.string()).optional(),
    actor: actor.optional(),
    /** It ends with the grant of its link. */
    has_grant: z.literal(true).optional(),
    /** The hash of the used link that it came from. */
    link_hash: z.string().optional(),
    appearance: appearance.optional(),
  }).nullable(),
  created_at: ms,
  expires_at: ms,
  /** The signing secrets that it may see again (`new_secrets.ts`), newest first. */
  new_secrets: z.array(z.object({ digest: z.string(), until: ms })).optional(),
});
export type SessionRow = z.infer<typeof sessionRow>;

/** A person, or a platform key. */
export type OperatorId = Id<"person"> | Id<"key">;

/** The console sessions of one operator. Deleting a person's row also ends the person's portal links. */
export const signInRow = z.object({
  id: id<OperatorId>(),
  /** As in the operator's sessions and links. A person's is `psn_….<ULID>`, and differs each time the row is created. */
  lookup: z.string(),
  /** From the latest sign-in. `matches` are the person's groups and address, as far as a role listed them. */
  person: z.object({
    issuer: z.string(),
    name: z.string(),
    email: z.string().nullable(),
    matches: z.array(z.string()),
  }).nullable(),
  /** Oldest first. */
  sessions: z.array(z.object({ hash: z.string(), expires_at: ms })),
  signed_in_at: ms,
  expires_at: ms,
});
export type SignInRow = z.infer<typeof signInRow>;

/** How the portal looks to an application's customers. Set by the platform, or by a partner for its own. */
export const brandingRow = z.object({
  name: z.string(),
  /** An image as a data URL. */
  logo: z.string().nullable(),
  /** `#0f766e` */
  color: z.string().nullable(),
  back_url: z.string().nullable(),
  /** A mail address or an https URL. */
  support: z.string().nullable(),
  /** Origins whose pages may show the portal in a frame. */
  embed_origins: z.array(z.string()),
  updated_at: ms,
});
export type BrandingRow = z.infer<typeof brandingRow>;

/** What the portal does not offer. Whatever a later release adds is therefore offered. */
export const portalOptionsRow = z.object({
  disabled_features: z.array(z.string()),
  disabled_kinds: z.array(z.string()),
});
export type PortalOptionsRow = z.infer<typeof portalOptionsRow>;

/**
 * A portal link that was not used yet, under a keyed hash of its token. `lookup`: the key that made it. The grant and
 * the used form of a link are copies in the same family, so they expire and are deleted like links.
 */
export const portalLinkRow = z.object({
  id: id<Id<"portalLink">>(),
  lookup: z.string(),
  tenant_id: id<TenantId>(),
  permissions: z.array(permission),
  feature_flags: z.array(z.string()).optional(),
  created_at: ms,
  expires_at: ms,
  /** Its user and its creator, for the audit log. */
  actor: actor.optional(),
  /** It has a grant (`actors/accounts/portal/grants.ts`), and its sessions do not outlast `expires_at`. */
  ends_session: z.literal(true).optional(),
  /** The application's name for the user, by which the grant can be ended. */
  session_id: z.string().optional(),
  /** Of a used link: a hash that names the only browser that may use it again. */
  browser: z.string().optional(),
});
export type PortalLinkRow = z.infer<typeof portalLinkRow>;

/** Events of one type, or with null of all further types. `failed`: those that ran out of attempts, less those resent. */
const typeCounts = z.object({
  type: z.string().nullable(),
  delivered: z.int().nonnegative(),
  failed: z.int(),
  last: z.object({ at: ms, http_status: z.int().nullable(), error: attemptError.nullable() }),
});
export type TypeCounts = z.infer<typeof typeCounts>;

/**
 * What one instance recorded in one hour for an endpoint, a partner or all. `took` and `latency` are
 * histograms (`lib/histogram.ts`).
 */
export const hourRow = z.object({
  succeeded: z.int().nonnegative(),
  failed: z.int().nonnegative(),
  dead: z.int().nonnegative(),
  /** Events that the endpoint's code skipped. Absent: none. */
  skipped: z.int().positive().optional(),
  /** Those of `succeeded` whose event had arrived before. Absent: none. */
  repeated: z.int().positive().optional(),
  /** Milliseconds an attempt took. */
  took: z.array(z.int().nonnegative()),
  /** Milliseconds from `occurred_at` to the receiver's 2xx, without resends. */
  latency: z.array(z.int().nonnegative()),
  /**
   * Attempts by minute: those that succeeded and those that failed in the first minute, then those of the second,
   * and so on.
   */
  minutes: z.array(z.int().nonnegative()).optional(),
  /** `latency` again, for each five minutes. */
  latencies: z.array(z.array(z.int().nonnegative())).optional(),
  /** Waiting deliveries by minute. Null: no sample. Only in the rows of the backlog sampler, which count no attempts. */
  backlog: z.array(z.int().nonnegative().nullable()).optional(),
  /** A sum of rows may name a type several times. */
  types: z.array(typeCounts).optional(),
  /** Whose deliveries ran out of attempts, with their number. Of more than 100 endpoints some are left out. */
  given_up: z.record(id<EndpointId>(), z.int().positive()).optional(),
});
export type HourRow = z.infer<typeof hourRow>;

/** The figures of a span of time. `backlog` is its highest sample. */
const slotFigures = hourRow.pick({ succeeded: true, failed: true, latency: true })
  .extend({ backlog: z.int().nonnegative().nullable() });
export type SlotFigures = z.infer<typeof slotFigures>;

/**
 * The sum of a finished UTC day's hourly rows. `subjects` is a hash of what was summed. `quarters` leaves out empty
 * ones, and is JSON text, which is read several times faster than objects.
 */
export const dayRow = z.object({
  subjects: z.string(),
  quarters: z.string().transform((text): unknown => JSON.parse(text)).pipe(
    z.array(slotFigures.extend({ at: ms })),
  ),
});
export type DayRow = z.input<typeof dayRow>;

/** The minute of the latest backlog sample, with its size. An instance claims a sample by writing it. */
export const backlogSampleRow = z.object({
  at: ms,
  endpoints: z.int().nonnegative(),
  waiting: z.int().nonnegative(),
});
export type BacklogSampleRow = z.infer<typeof backlogSampleRow>;

/** The events of a resend. Its progress is what their deliveries came to since attempt `first`. */
export const replayRunRow = z.object({
  endpoint: id<EndpointId>(),
  events: z.array(z.object({ key: id<EventKey>(), first: z.int().positive() })),
  recovery: id<Id<"recovery">>().optional(),
  created_at: ms,
});
export type ReplayRunRow = z.infer<typeof replayRunRow>;

export const consoleKeys = {
  session: (hash: string): Key<SessionRow> => ["session", hash],
  sessions: (): Prefix<SessionRow> => ["session"],
  signIn: (operator: OperatorId): Key<SignInRow> => ["sign_in", operator],
  signIns: (): Prefix<SignInRow> => ["sign_in"],
  portalLinks: (): Prefix<PortalLinkRow> => ["portal_link"],
  portalLink: (hash: string): Key<PortalLinkRow> => ["portal_link", hash],
  portalGrants: (tenant: TenantId): Prefix<PortalLinkRow> => ["portal_link", tenant],
  portalGrant: (
    tenant: TenantId,
    link: Id<"portalLink">,
  ): Key<PortalLinkRow> => ["portal_link", tenant, link],
  branding: (whose: PartnerId | "platform"): Key<BrandingRow> => ["branding", whose],
  portalOptions: (whose: PartnerId | "platform"): Key<PortalOptionsRow> => ["portal_options", whose],
  /**
   * `subject`: an endpoint, a partner (its own and its tenants' endpoints) or `all`. `hour`: its start, Unix
   * ms. Each instance writes its own rows, so none waits for another.
   */
  hour: (subject: string, hour: number, instance: string): Key<HourRow> => ["hour", subject, hour, instance],
  hoursOf: (subject: string): Prefix<HourRow> => ["hour", subject],
  /** `name`: a subject, or a tenant. `day`: its start, Unix ms. */
  day: (name: string, day: number): Key<DayRow> => ["day", name, day],
  daysOf: (name: string): Prefix<DayRow> => ["day", name],
  backlogSample: (): Key<BacklogSampleRow> => ["backlog_sample"],
  replayRunsOf: (endpoint: EndpointId): Prefix<ReplayRunRow> => ["replay_run", endpoint],
  replayRun: (endpoint: EndpointId, run: string): Key<ReplayRunRow> => ["replay_run", endpoint, run],
};
