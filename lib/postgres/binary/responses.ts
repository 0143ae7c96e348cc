/** Reads the responses to `requests.ts`. `MessageGuard` has checked that each message is whole, and each row well formed. */
import { Buffer } from "node:buffer";
import { INT4, INT8, TEXT } from "./arrays.ts";

/** A row: `int` is a number, `bigint` a bigint, `text` a string, and any other type its binary form. */
export type Values = (Buffer | string | number | bigint | null)[];

/** The type of each column. @param body of a RowDescription @throws RangeError */
export function typesOf(body: Buffer): number[] {
  let at = 2;
  return Array.from({ length: body.readUInt16BE(0) }, () => {
    const afterName = body.indexOf(0, at) + 1;
    if (afterName === 0) throw new RangeError("a column without a name");
    at = afterName + 18;
    return body.readUInt32BE(afterName + 6);
  });
}

/** The values share no memory with `bytes`. @param at where the body of a DataRow begins @throws RangeError */
export function valuesAt(bytes: Buffer, at: number, types: readonly number[] | undefined): Values {
  if (bytes.readUInt16BE(at) !== types?.length) throw new RangeError("a row that does not fit its columns");
  const values: Values = [];
  at += 2;
  for (const type of types) {
    const length = bytes.readInt32BE(at), from = at + 4;
    at = from + Math.max(length, 0);
    if (length < 0) values.push(null);
    else if (type === INT8 && length === 8) values.push(bytes.readBigInt64BE(from));
    else if (type === INT4 && length === 4) values.push(bytes.readInt32BE(from));
    else if (type === INT8 || type === INT4) throw new RangeError(`an integer of ${length} bytes`);
    else {values.push(
        type === TEXT ? bytes.toString("utf8", from, at) : Buffer.from(bytes.subarray(from, at)),
      );}
  }
  return values;
}

/** The fields by the protocol's letters. @param body of an ErrorResponse */
export const fieldsOf = (body: Buffer): Record<string, string> =>
  Object.fromEntries(body.toString().split("\0").map((field) => [field.slice(0, 1), field.slice(1)]));
