/** JSON values whose numbers keep their digits, as `JSON.rawJSON` objects where a double would change them. */
import { isObject } from "../json_schema/run.ts";

// The standard library's types do not know these yet; V8 does.
const raw = JSON as unknown as { rawJSON(text: string): unknown; isRawJSON(value: unknown): boolean };

/** @param text a number in JSON's syntax */
export const exactNumber = (text: string): unknown =>
  JSON.stringify(Number(text)) === text ? Number(text) : raw.rawJSON(text);

/** Whether the value is a JSON object, which an exact number is not. */
export const isMapping = (value: unknown): value is Record<string, unknown> =>
  isObject(value) && !raw.isRawJSON(value);
