/** Transformations: the versions of an endpoint's code, and their output for each event. */
import * as z from "zod";
import type { EndpointId, EventKey, TenantId } from "../../ids.ts";
import type { Key, Prefix } from "../key.ts";
import { ms } from "./columns.ts";
import { keyRow } from "./control.ts";
import type { EndpointRow } from "./endpoints.ts";

/** A version of an endpoint's code. `code` null: it was taken away. */
export const transformationRow = z.object({
  version: z.int().positive(),
  code: z.string().nullable(),
  by: keyRow.pick({ id: true, name: true, level: true }).nullable(),
  created_at: ms,
  /** Without it, the previous release runs the code by the rules that `migrations/transformations/` describes (U1). */
  strict: z.literal(true).optional(),
});
export type TransformationRow = z.infer<typeof transformationRow>;

/** The version in use. Null: the endpoint has no code. */
export const codeVersionOf = ({ transformation }: EndpointRow): number | null =>
  transformation?.removed_at === null ? transformation.version : null;

/** Stored with an error as `rules`. Raise it when code that failed may now work: the events that wait are then run again. */
export const CODE_RULES_VERSION = 2;

/** What a version made of an event (`actors/delivery/transform/output_store.ts`). Its body is in the rows below it. */
export const outputRow = z.union([
  z.object({
    headers: z.record(z.string(), z.string()),
    spellings: z.array(z.string()).optional(),
    chunks: z.int().nonnegative(),
  }),
  /** `refused`: by a host that runs only the built-in templates. Another host runs the code after all. */
  z.object({ error: z.string(), refused: z.literal(true).optional(), rules: z.int().optional() }),
  /** From store version 5 on, as is a `content-type` among the headers. */
  z.object({ skipped: z.literal(true) }),
]);
export type OutputRow = z.infer<typeof outputRow>;

/** The version whose output is sent, and from which attempt on. Those before the first such attempt sent the envelope. */
const sentVersion = z.object({
  version: z.int().positive(),
  since: z.int().positive(),
  /** That version has removed the code, so the envelope is sent again. From store version 11 on, as is `earlier`. */
  envelope: z.literal(true).optional(),
});
/** `earlier`: what the event was sent as before a person resent it under other code, the oldest first. */
export const outputSent = sentVersion.extend({ earlier: z.array(sentVersion).optional() });
export type OutputSent = z.infer<typeof outputSent>;

/** `tenant` is the event's. */
export interface OutputRef {
  tenant: TenantId | null;
  event: EventKey;
  endpoint: EndpointId;
}
const outputsAt = (o: OutputRef) => ["output", o.tenant ?? "platform", o.event, o.endpoint];

export const transformationKeys = {
  transformation: (
    endpoint: EndpointId,
    version: number,
  ): Key<TransformationRow> => ["transformation", endpoint, version],
  transformations: (): Prefix<TransformationRow> => ["transformation"],
  transformationsOf: (endpoint: EndpointId): Prefix<TransformationRow> => ["transformation", endpoint],
  output: (o: OutputRef, version: number): Key<OutputRow> => [...outputsAt(o), version],
  /** A part of that output's body. */
  outputChunk: (
    o: OutputRef,
    version: number,
    index: number,
  ): Key<Uint8Array> => [...outputsAt(o), version, index],
  outputSent: (o: OutputRef): Key<OutputSent> => [...outputsAt(o), "sent"],
  outputsOf: (tenant: TenantId | null): Prefix<unknown> => ["output", tenant ?? "platform"],
  outputs: (): Prefix<unknown> => ["output"],
};
