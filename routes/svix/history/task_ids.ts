/**
 * The id of a recovery as a background task. The task's path names no endpoint, and a recovery is stored under its
 * endpoint. So the id's 27 characters hold, in base 62, the endpoint's ULID and the end of the recovery's. Pure.
 */
import { type EndpointId, parseId, PREFIX } from "../../../lib/ids.ts";
import type { RecoveryRow } from "../../../lib/store/rows/recoveries.ts";

const BASE32 = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const BASE62 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
const ULID_CHARS = 26, END_CHARS = 6, ID_CHARS = 27;

export const taskIdOf = ({ endpoint, id }: Pick<RecoveryRow, "endpoint" | "id">): string =>
  `qtask_${convert(endpoint.slice(-ULID_CHARS) + id.slice(-END_CHARS), BASE32, BASE62, ID_CHARS)}`;

/** Null for a text that `taskIdOf` cannot have returned. */
export function endpointOfTask(task: string): EndpointId | null {
  const digits = /^qtask_([A-Za-z0-9]{27})$/.exec(task)?.[1];
  if (digits === undefined) return null;
  const ulid = convert(digits, BASE62, BASE32, ULID_CHARS + END_CHARS).slice(0, ULID_CHARS);
  return parseId("endpoint", `${PREFIX.endpoint}_${ulid}`);
}

/** The last `length` digits of a number in another base. */
function convert(digits: string, from: string, to: string, length: number): string {
  let value = 0n, text = "";
  for (const digit of digits) value = value * BigInt(from.length) + BigInt(from.indexOf(digit));
  for (const base = BigInt(to.length); text.length < length; value /= base) {
    text = to[Number(value % base)] + text;
  }
  return text;
}
