/**
 * Keeps a fetch's signal working while its body is read as a stream. On Deno an abort no longer reaches the stream once
 * the `Response` has been garbage collected, so a server that stalls would hold the reader past every deadline.
 */
const responses = new WeakMap<ReadableStream<Uint8Array>, Response>();

/** The response's body, which keeps the response alive. */
export function abortableBody(response: Response): ReadableStream<Uint8Array> | null {
  const { body } = response;
  if (body !== null) responses.set(body, response);
  return body;
}
