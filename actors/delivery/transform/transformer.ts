/**
 * What an attempt sends to an endpoint that has code, or had some. Keeps O3:
 *
 * - An event has one output for an endpoint. It is committed before it is sent.
 * - Every retry and replay sends it, whatever becomes of the code. The exception is a person's resend of an event that
 *   has never succeeded: it runs the current code, or else refused bytes could never be corrected.
 * - A skip is no output. Each version of the code decides it once, so a replay under corrected code sends the event.
 * - An event that was tried before the endpoint had code keeps its envelope for its retries. A replay gives it its output.
 *
 * An error of the code uses no attempt: the delivery is parked (`waiting_for_code.ts`). Nor does a busy sandbox (D4).
 */
import { ApiError } from "../../../lib/errors.ts";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { Cache } from "../../../lib/runtime/cache.ts";
import type { Sandbox } from "../../../lib/runtime/ports.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { eventRowOf } from "../../../lib/store/events/event_row.ts";
import type { StoredEvent } from "../../../lib/store/events/event_store.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import type { EndpointRow } from "../../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../../lib/store/rows/events.ts";
import { allowsVersion, FORMAT_11, type StoreFormat } from "../../../lib/store/versions/formats.ts";
import {
  codeVersionOf,
  type OutputSent,
  transformationKeys,
} from "../../../lib/store/rows/transformations.ts";
import { fitted, type MemoryDeps } from "../../../lib/memory.ts";
import { type Delivery, expired, type Result } from "../model/delivery.ts";
import type { Directory } from "../endpoints/directory.ts";
import type { Output, Skipped } from "./made.ts";
import { type Run, runCode, runCodeNow } from "./output.ts";
import { outputWrites, readOutput } from "./output_store.ts";
import { runsAfterAll } from "./waiting_for_code.ts";

export interface TransformerDeps extends CommitDeps, MemoryDeps {
  sandbox: Sandbox;
  directory: Pick<Directory, "current">;
  schema?: StoreFormat;
  horizon(): number;
  windowOf(event: StoredEvent): Promise<number>;
}

export interface Transformer {
  /**
   * What to send; null: the envelope. Or how the attempt ends without a request. Rejects when the store does.
   * @param event in the endpoint's payload version
   */
  outputFor(delivery: Delivery, event: StoredEvent): Promise<Output | Result | null>;
  /** The same for a test, with the rows that keep it. @throws ApiError 409 for an error of the code, 503 */
  outputForTest(
    endpoint: EndpointRow,
    event: StoredEvent,
  ): Promise<(Output | Skipped) & { writes: Write[] } | null>;
}

/** Clocks of instances differ by far less. */
const REMOVED_FOR_SURE_MS = MINUTE_MS;
const BUSY_AGAIN_MS = 5 * SECOND_MS;
const CODES_CACHED = 500;

/** Whether there may be an output of the event. Else nothing is read or waited for. */
export const mayBeTransformed = ({ transformation }: EndpointRow, event: StoredEvent): boolean =>
  transformation !== undefined && event.at < (transformation.removed_at ?? Infinity) + REMOVED_FOR_SURE_MS;

/** How many of the versions that an event was sent under are remembered, to show what each attempt sent. */
const MAX_EARLIER_OUTPUTS = 50;

/** Whether this attempt begins a resend of an output that no attempt has delivered, and the code has changed since. */
const isCorrection = ({ target, item, state }: Delivery, sent: OutputSent): boolean =>
  item.replay && item.attempt === item.first &&
  state?.row?.succeeded !== true && sent.since < item.attempt &&
  sent.version !== target.row.transformation!.version;

const historyOf = ({ earlier = [], ...latest }: OutputSent): OutputSent[] =>
  [...earlier, latest].slice(-MAX_EARLIER_OUTPUTS);

export function makeTransformer(d: TransformerDeps): Transformer {
  const codes = new Cache<string, string>(d.now, HOUR_MS, fitted(CODES_CACHED, d));

  async function runOf(endpoint: EndpointRow, version: number, event: StoredEvent): Promise<Run> {
    // If a failover loses a version, its number is given to other code.
    const code = await codes.get(`${endpoint.id} ${version} ${endpoint.updated_at}`, async () => {
      const { value } = await d.kv.get(transformationKeys.transformation(endpoint.id, version));
      if (typeof value?.code !== "string") {
        throw new ApiError(
          "unavailable",
          "Cannot run the endpoint's transformation: the store has lost this version, as after a failover.",
          "Try again. If that fails too, save the transformation again.",
        );
      }
      return value.code;
    });
    return { endpoint, code, envelope: event.body, rawType: event.raw_type };
  }

  /** Whether the endpoint has had code without a break, from before this time until now. */
  async function hasHadCodeSince(endpoint: EndpointRow, at: number): Promise<boolean> {
    for (let version = codeVersionOf(endpoint) ?? 0; version > 0; version--) {
      const { value } = await d.kv.get(transformationKeys.transformation(endpoint.id, version));
      if (typeof value?.code !== "string") return false;
      if (value.created_at < at) return true;
    }
    return false;
  }

  async function outputFor(delivery: Delivery, event: StoredEvent): Promise<Output | Result | null> {
    const { target: { row }, item } = delivery;
    const ref = { tenant: event.tenant, event: event.key, endpoint: row.id };
    const gone = (): Result => ({ kind: "dead", delivery, error: "event_unavailable", at: d.now() });
    const found = await d.kv.getMany([
      eventKeys.event(event.key),
      transformationKeys.outputSent(ref),
      transformationKeys.output(ref, row.transformation!.version),
    ]);
    const [source, sent, ofVersion] = found;
    if (eventRowOf(event.key, source.value)?.erased ?? true) return gone();
    const checks = found.map(({ key, versionstamp }) => ({ key, versionstamp }));
    /** @returns false if another instance was first, or the event is erased. The next look finds out which. */
    const commit = async (writes: Write[]): Promise<boolean> =>
      (await d.committer.commit({ checks, writes, tenant: row.tenant_id ?? undefined })).ok;
    const again = (): Result => ({ kind: "later", delivery, due: d.now() });

    const isCorrected = sent.value !== null && isCorrection(delivery, sent.value) &&
      allowsVersion(d.schema, FORMAT_11);
    const kept = isCorrected ? null : sent.value;
    if (kept?.envelope) return null;
    const record: OutputSent = {
      version: row.transformation!.version,
      since: item.first,
      ...isCorrected && { earlier: historyOf(sent.value!) },
    };
    // A run that has an attempt and no output began with the envelope, or a failover has lost its output.
    const version = kept?.version ??
      (item.attempt === item.first || await hasHadCodeSince(row, event.at) ? codeVersionOf(row) : null);
    if (version === null) {
      if (!isCorrected) return null;
      return await commit([setRow(sent.key, { ...record, envelope: true })]) ? null : again();
    }

    const isKept = kept !== null || ofVersion.value !== null && !runsAfterAll(d.sandbox, ofVersion.value);
    const made = isKept
      ? await readOutput(d.kv, ref, version)
      : await runCode(d.sandbox, await runOf(row, version, event));
    if (made === null) return isKept ? gone() : { kind: "later", delivery, due: d.now() + BUSY_AGAIN_MS };

    if (!isKept && !await commit(outputWrites(ref, record, made))) return again();
    if ("body" in made) return made;
    if ("skipped" in made) return { kind: "skipped", delivery, at: d.now() };
    // A version that came meanwhile has let go on what was parked before.
    const now = await d.directory.current(delivery.target);
    if (now === null || codeVersionOf(now.row) !== version) return again();
    return d.horizon() > event.at + await d.windowOf(event)
      ? expired(delivery, d.now())
      : { kind: "parked", delivery, code: version }; // R1
  }

  async function outputForTest(endpoint: EndpointRow, event: StoredEvent) {
    const version = codeVersionOf(endpoint);
    if (version === null) return null;
    const made = await runCodeNow(d.sandbox, await runOf(endpoint, version, event));
    if ("error" in made) {
      throw new ApiError(
        "invalid_state",
        `Cannot send the test: the endpoint's transformation fails on it. ${made.error}`,
        made.refused
          ? "Change the transformation, and test again."
          : "Correct the code, or test with a type that it takes.",
      );
    }
    const ref = { tenant: event.tenant, event: event.key, endpoint: endpoint.id };
    return { ...made, writes: outputWrites(ref, { version, since: 1 }, made) };
  }

  return { outputFor, outputForTest };
}
