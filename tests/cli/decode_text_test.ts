/** Text files as editors and shells save them. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { decodeText } from "../../cli/files/decode_text.ts";

const CLEAN = '{\n  "city": "Köln 🏰"\n}\n';
const WINDOWS = CLEAN.replaceAll("\n", "\r\n");
const utf16 = (text: string) => Buffer.from(text, "utf16le");

Deno.test("text files: byte order marks, UTF-16 and line ends do not change the text", () => {
  const saved: Record<string, Uint8Array> = {
    "UTF-8": Buffer.from(CLEAN),
    "Notepad's UTF-8 with a mark": Buffer.from(`\uFEFF${WINDOWS}`),
    "a second mark from a second tool": Buffer.from(`\uFEFF\uFEFF${CLEAN}`),
    "PowerShell 5's redirection": utf16(`\uFEFF${WINDOWS}`),
    "big-endian UTF-16": utf16(`\uFEFF${CLEAN}`).swap16(),
    "UTF-16 without a mark": utf16(CLEAN),
    "big-endian UTF-16 without a mark": utf16(CLEAN).swap16(),
    "carriage returns alone": Buffer.from(CLEAN.replaceAll("\n", "\r")),
  };
  for (const [how, bytes] of Object.entries(saved)) assert.deepEqual(decodeText(bytes), { text: CLEAN }, how);
  assert.deepEqual(decodeText(new Uint8Array()), { text: "" });
});

Deno.test("text files: another encoding is refused by name, with line and column", () => {
  const refused: [Uint8Array, RegExp][] = [
    [Buffer.from('{\r\n  "city": "Köln"}', "latin1"), /not valid UTF-8: line 2, column 13: .*Windows-1252/],
    [Buffer.from("café au lait", "latin1"), /not valid UTF-8: line 1, column 4:/],
    [Buffer.from("ö🏰é").subarray(0, -1), /not valid UTF-8: line 1, column 3:/],
    [utf16("\uFEFFa\nb\uD800c"), /not valid UTF-16/],
    [Buffer.concat([Buffer.from("a: 1\n"), utf16("b: 2\n")]), /line 2, column 2, .* mixes UTF-8 with UTF-16/],
    [Uint8Array.of(0xff, 0xfe, 0, 0, 0x7b, 0, 0, 0), /UTF-32/],
  ];
  for (const [bytes, message] of refused) {
    const decoded = decodeText(bytes);
    assert.match("problem" in decoded ? decoded.problem : "accepted", message);
  }
});
