/** The body of an idempotent response. One that is too large for its row is split into `idem_chunk` rows. */
import { getAll, type Kv, setRow, type Write } from "./kv.ts";
import { controlKeys, type IdempotencyRow } from "./rows/control.ts";

export type RequestId = readonly [caller: string, scope: string, name: string];
type StoredResponse = NonNullable<IdempotencyRow["response"]>;

/** Characters of a body in one row. Even at two bytes each they stay below the limit of a value. */
const CHUNK_CHARS = 25_000;

export function splitResponse(
  id: RequestId,
  status: number,
  body: string,
  options: { expireIn: number },
): { response: StoredResponse; chunks: Write[] } {
  if (body.length <= CHUNK_CHARS) return { response: { status, body }, chunks: [] };
  const chunks = Array.from(
    { length: Math.ceil(body.length / CHUNK_CHARS) },
    (_, i) =>
      setRow(
        controlKeys.idempotencyChunk(...id, i),
        body.slice(i * CHUNK_CHARS, (i + 1) * CHUNK_CHARS),
        options,
      ),
  );
  return { response: { status, body: "", chunks: chunks.length }, chunks };
}

/** Null: a chunk is lost. */
export async function joinResponse(
  kv: Kv,
  id: RequestId,
  { body, chunks = 0 }: StoredResponse,
): Promise<string | null> {
  const keys = Array.from({ length: chunks }, (_, i) => controlKeys.idempotencyChunk(...id, i));
  const texts = (await getAll(kv, keys)).map(({ value }) => value);
  return texts.includes(null) ? null : body + texts.join("");
}
