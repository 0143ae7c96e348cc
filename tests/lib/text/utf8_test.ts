/** Text files as editors and shells save them. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { decodeUtf8 } from "../../../lib/text/utf8.ts";

const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

Deno.test("UTF-8 gives the same text with and without a byte order mark", () => {
  for (const text of ['{\r\n  "city": "Köln 🏰 \ufffd"\r\n}', ""]) {
    for (const saved of [text, `\ufeff${text}`]) assert.deepEqual(decodeUtf8(Buffer.from(saved)), { text });
  }
});

Deno.test("any other encoding is refused as the cause, with line and column", () => {
  const refused: [how: string, bytes: Uint8Array, position: string][] = [
    ["Windows-1252", Buffer.from('{\r\n  "city": "Köln"}', "latin1"), "line 2, column 13"],
    ["a character that is cut off", Buffer.from("öé").subarray(0, -1), "line 1, column 2"],
    ["Windows PowerShell's >", utf16("\ufeffa: 1"), "line 1, column 1"],
    ["its >> on a UTF-8 file", Buffer.concat([Buffer.from("a: 1\n"), utf16("b: 2\n")]), "line 2, column 2"],
    ["UTF-16 without a mark", utf16("a: 1"), "line 1, column 2"],
    ["big-endian UTF-16 without a mark", utf16("a: 1").swap16(), "line 1, column 1"],
  ];
  for (const [how, bytes, position] of refused) {
    const problem = `is not UTF-8 text at ${position}: its encoding may be UTF-16 or Windows-1252`;
    assert.deepEqual(decodeUtf8(bytes), { problem }, how);
  }
});
