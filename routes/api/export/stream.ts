/**
 * Turns the pages of a list into a download. A page is read when the client has taken the one before, so an export
 * holds one page in memory. It is bounded by rows and by time, and says so in its last line when it is cut off.
 */
import { ApiError } from "../../../lib/errors.ts";
import type { Id } from "../../../lib/ids.ts";
import { MINUTE_MS } from "../../../lib/limits.ts";
import type { HeaderReader } from "../../../lib/listen/plain_messages.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { asApiError, faultOf } from "../../server/errors.ts";
import { iso } from "../../server/schemas.ts";
import type { Reply, Uses } from "../../server/table.ts";
import { type Column, type Encoder, ENCODERS, type ExportFormat, type Row } from "./formats.ts";
import { MAX_EXPORT_MS } from "./limits.ts";
import { PageScheduler } from "./page_scheduler.ts";
import { windowWarning } from "../../server/selectors.ts";

export interface ExportContext {
  query:
    & { format: ExportFormat; max_rows: number }
    & { [Bound in "since" | "until" | "after" | "before"]?: number | undefined };
  key: KeyRow;
  headers: HeaderReader;
  requestId: Id<"request">;
  services: Uses<"now" | "timers" | "log">;
}

export interface ExportSource {
  /** The file name's first part. */
  name: string;
  columns: readonly Column[];
  /** A page may be empty. */
  pages: AsyncGenerator<Row[], void>;
  /** How to get the rows behind the last one in the file. */
  rest(last: Row | undefined): string;
}

const schedulers = new WeakMap<ExportContext["services"], PageScheduler>();

/** @throws ApiError what the list refuses. Its first page is read before the response begins. */
export async function exportReply(ctx: ExportContext, source: ExportSource): Promise<Reply> {
  const { query, services } = ctx, encoder = ENCODERS[query.format](source.columns);
  const chunks = chunksOf(ctx, source, encoder), utf8 = new TextEncoder();
  const first = await chunks.next();
  const stream = new ReadableStream<Uint8Array>({
    start: (controller) => controller.enqueue(utf8.encode(encoder.header + (first.value ?? ""))),
    async pull(controller) {
      const { done, value } = await chunks.next();
      if (done) controller.close();
      else controller.enqueue(utf8.encode(value));
    },
    cancel: async () => void await chunks.return(),
  }, { highWaterMark: 0 });
  const time = iso(services.now()).slice(0, 19).replaceAll(":", "");
  const empty = windowWarning(query, "since", "until") ?? windowWarning(query, "after", "before");
  const headers = {
    "content-disposition": `attachment; filename="${source.name}-${time}Z.${query.format}"`,
    ...empty && { "pylota-warning": `${empty.path} ${empty.message}` },
  };
  return {
    stream,
    contentType: wantsPlainText(ctx.headers) ? "text/plain; charset=utf-8" : encoder.mediaType,
    headers,
  };
}

/** Java's generated `native` client reads a response of any other type as JSON. A client that accepts all gets the real type. */
const wantsPlainText = (headers: HeaderReader): boolean =>
  /^text\/plain\b[^*]*$/.test(headers.get("accept") ?? "");

async function* chunksOf(
  { query: { max_rows: limit }, key, requestId, services }: ExportContext,
  source: ExportSource,
  encoder: Encoder,
): AsyncGenerator<string, void> {
  const scheduler = schedulers.getOrInsertComputed(services, () => new PageScheduler(services));
  const deadline = services.now() + MAX_EXPORT_MS;
  let written = 0, last: Row | undefined;
  const truncated = (cause: string): string =>
    encoder.incomplete({
      code: "export_truncated",
      message: `Cannot export all rows: ${cause}.`,
      fix: source.rest(last),
    });

  async function readPage(): Promise<{ text: string; done: boolean }> {
    const { done, value } = await source.pages.next();
    if (done) return { text: "", done };
    const rows = value.slice(0, limit - written), text = rows.map(encoder.row).join("");
    written += rows.length;
    last = rows.at(-1) ?? last;
    if (rows.length === value.length) return { text, done: false };
    return { text: text + truncated(`the limit of ${limit} is reached`), done: true };
  }

  for (let hasBegun = false;; hasBegun = true) {
    if (services.now() > deadline) {
      return yield truncated(`an export may take ${MAX_EXPORT_MS / MINUTE_MS} minutes`);
    }
    try {
      const { text, done } = await scheduler.run(key.tenant_id ?? key.partner_id ?? "platform", readPage);
      yield text;
      if (done) return;
    } catch (thrown) {
      if (!hasBegun) throw thrown;
      const error = asApiError(thrown);
      if (!(thrown instanceof ApiError)) {
        services.log.error("http_failed", { request_id: requestId, route: "export", ...faultOf(thrown) });
      }
      const message = `Cannot finish the export: it failed after ${written} rows (${error.code}).`;
      yield encoder.incomplete({ code: error.code, message, fix: "Export again." });
      // The connection breaks, so that browsers and curl report a failed download.
      throw error;
    }
  }
}
