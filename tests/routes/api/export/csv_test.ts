/** Cells that a spreadsheet neither runs nor changes. */
import assert from "node:assert/strict";
import { csvLine } from "../../../../routes/api/export/csv.ts";
import { ENCODERS, EXPORT_FORMATS, incompleteIn } from "../../../../routes/api/export/formats.ts";

Deno.test("CSV: a formula or a number that would lose digits gets an apostrophe", () => {
  const formulas = [
    "=1+1",
    "+1",
    "-1",
    "@SUM(A1)",
    "＝1",
    "＋1",
    "－1",
    "＠a",
    "  =1",
    "\u3000=1",
    "\u200b=1",
  ];
  for (const text of [...formulas, "\tx", "\rx", "\nx", "\0x", "007", "12345678901234567890", "12e3"]) {
    assert.equal(csvLine([text]), `"'${text}"\r\n`, JSON.stringify(text));
  }
});

Deno.test("CSV: other values stay as they are", () => {
  assert.equal(
    csvLine(["order-1001", "1001", "0", 'a "b", c\nd', "Größe 注文", "a@b.example", -5, true, null, ""]),
    '"order-1001","1001","0","a ""b"", c\nd","Größe 注文","a@b.example",-5,true,,""\r\n',
  );
});

Deno.test("CSV: no formula begins where a spreadsheet with another separator splits a cell", () => {
  assert.equal(csvLine(['x;=1;"=2\n @3;y']), `"x;'=1;'""=2\n' @3;y"\r\n`);
});

Deno.test("export: the line of an incomplete file is recognised, and no row passes for it", () => {
  for (const format of EXPORT_FORMATS) {
    const encoder = ENCODERS[format](["at", "error"]);
    const line = encoder.incomplete({ code: "export_truncated", message: "Cannot.", fix: "Retry." });
    const row = encoder.row({ at: "now", error: `\n${line}` });
    assert.equal(incompleteIn(row + line, format), "Cannot. Retry.");
    assert.equal(incompleteIn(row, format), null);
  }
});
