/**
 * Every version of the store, in order. A version stands for forms of rows that older releases cannot read.
 *
 * What older releases read past, such as a new field, needs no version. Anything else gets the next one here.
 * The code then asks `schema.version` before it writes the new form (`lib/store/versions/schema.ts` says why). It reads
 * the older form, too, for as long as the previous release writes it. Then a migration in `all.ts` replaces the reader.
 */
import { RELEASE } from "../lib/release.ts";
import { realTimers, type Timers } from "../lib/runtime/ports.ts";
import { Schema, type SchemaDeps, type StoreVersion } from "../lib/store/versions/schema.ts";
import { raiseOldStore } from "./raise_old_store.ts";

export const VERSIONS: readonly StoreVersion[] = [
  { version: 1, release: "0.1.0" },
  // Events are bytes, a commit writes their index, and first attempts that succeed share rows.
  { version: 2, release: "0.2.0" },
  // An endpoint's `events` may name a family of types, such as `order.*`. An endpoint may have an order, a filter
  // and a transformation.
  { version: 3, release: "0.4.0" },
  // A type may have any name of `lib/events/type_names.ts` or a built-in one, a large schema, and any keyword of JSON Schema.
  // A wildcard may end in any separator, and a filter may have `$number`.
  { version: 4, release: "0.6.0" },
  // An endpoint may have `auth`, `tls`, `success_statuses`, its own schedule and timeout, and a fractional rate. Its code
  // may skip an event or set the content type.
  { version: 5, release: "0.7.0" },
  // Events and endpoints may have channels. An endpoint may get the data alone, and `svix-*` headers. A tenant may be
  // deleted, and an event type archived.
  { version: 6, release: "0.8.0" },
  // A retry may come early without using a scheduled attempt. Endpoints and tenants may have addresses for e-mail alerts.
  { version: 7, release: "0.9.0" },
  // Payloads are compressed, an idempotency key points to its event, and waiting deliveries are keyed by endpoint.
  // On PostgreSQL the queue has its own table.
  // An endpoint may have `v2a`, verification, delivery control and a `destination`.
  // Chat URLs and stored responses about endpoints are sealed. A queued e-mail may be a digest.
  // A recovery may send delivered events.
  { version: 8, release: "0.12.0" },
  // An event from an application's outbox has a computed id beside its producer's id.
  // An origin that may embed the portal may have a wildcard.
  // In a file, a row's expiry time may have an offset that keeps Deno KV from removing the row.
  // An S3 endpoint may have S3's own request headers, and a path in its `endpoint_url`.
  // A policy may have `internal_targets`, and a URL may lead to such a target.
  // A changed endpoint may have the row of a probe.
  // Stored responses are compressed, and an endpoint may keep its successful ones.
  // A stored payload may have headers and older forms, and an endpoint a payload version.
  // Every instance maintains the index of troubled endpoints, and counts usage.
  { version: 9, release: "0.13.0" },
  // A source's name may begin a built-in type.
  // The list of payload versions may refuse events that lack a form.
  // An endpoint at an internal target may have the headers `Host` and `X-Forwarded-Proto`.
  // A resolved incident may be a delay.
  // A source may have further providers and `forward_headers`, and a `standard` key may be the secret's text.
  // An idempotency key that is a UUIDv7 is stored by its time.
  { version: 10, release: "0.15.0" },
  // The schema row says when the store reached each version.
  // An endpoint may have several previous secrets.
  // A source's event may have the types of its batch's items, and a payload of more than one commit.
  // A resend may replace a transformation's output, also with the envelope.
  // An event's row may leave out a head that names the owner.
  // An attempt may have the error `missing_form`.
  // The schema row may have a hold and a floor of sequences, and an owner's sequences may have a hole.
  // An endpoint may have stored cancellations.
  { version: 11, release: "0.16.0" },
];

/**
 * Opens a store with what this release knows, and raises an old one. The caller then runs the migrations.
 * @param deps `timers` are for watching the heartbeat of an older release
 * @throws OlderReleaseRunningError, and what `Schema.open` throws
 */
export const openSchema = (
  { timers = realTimers, ...deps }: Pick<SchemaDeps, "kv" | "now" | "jobShards"> & { timers?: Timers },
): Promise<Schema> =>
  Schema.open({
    ...deps,
    release: RELEASE,
    versions: VERSIONS,
    raiseOld: (row) => raiseOldStore({ ...deps, timers }, row),
  });
