/**
 * Reads the JSON inside a raw payload. Such an event's data is a string, which keeps the producer's bytes and media type
 * (O3). Filters and schemas apply to the JSON that the string holds.
 */
import { ApiError } from "../errors.ts";
import { JsonText } from "../json/json.ts";
import { read, type Run } from "../json/large.ts";

/** Such as `application/json; charset=utf-8` and `application/cloudevents+json`. */
const JSON_MEDIA_TYPE = /^[^;]*[/+]json *(;|$)/i;

/** @param rawType the event's `raw_type` @returns null unless the type names JSON and the text is valid JSON */
export async function rawJsonOf(
  data: unknown,
  rawType: string | undefined,
  run: Run,
): Promise<JsonText | null> {
  if (rawType === undefined || typeof data !== "string" || !JSON_MEDIA_TYPE.test(rawType)) return null;
  const text = data.trim(); // also of a byte order mark
  try {
    return new JsonText(text, await read(text, 1, run));
  } catch (error) {
    if (error instanceof ApiError && error.code === "invalid_request") return null;
    throw error;
  }
}

/** The value that a filter tests. */
export async function filterInputOf(data: unknown, rawType: string | undefined, run: Run): Promise<unknown> {
  const json = await rawJsonOf(data, rawType, run);
  return json === null ? data : json.value;
}
