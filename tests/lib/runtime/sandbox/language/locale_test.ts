/** Time zones and locales in code: the same on every machine. */
import assert from "node:assert/strict";
import process from "node:process";
import { test } from "node:test";
import * as fc from "fast-check";
import { checkBodies, type Row } from "./table.ts";

const DATA = '{"at":"2026-07-01T22:30:00Z","amount":1234.5,"id":1234567890123456789}';

test("code: time is UTC in any zone of the host, whose own dates stay local", async () => {
  const zone = process.env.TZ;
  process.env.TZ = "America/Los_Angeles";
  try {
    await checkBodies(DATA, [
      ["[new Date(d.at).getHours(), new Date(d.at).getTimezoneOffset()]", "[22,0]"],
      ["`${new Date(d.at)}`", "Wed Jul 01 2026 22:30:00 GMT+0000"],
      ["new Date(2026, 2, 8, 2, 30)", "2026-03-08T02:30:00.000Z"],
      ["new Date('2026-07-01T22:30')", "2026-07-01T22:30:00.000Z"],
      ["new Date(new Date(d.at).setHours(0))", "2026-07-01T00:30:00.000Z"],
      ["new Date(d.at).toLocaleString()", /^7\/1\/2026, 10:30:00\sPM$/],
      ["Intl.DateTimeFormat().resolvedOptions().timeZone", "UTC"],
    ]);
    assert.equal(new Date("2026-07-01T22:30:00Z").getTimezoneOffset(), 420);
  } finally {
    if (zone === undefined) delete process.env.TZ;
    else process.env.TZ = zone;
  }
});

test("code: a locale call is honoured", () =>
  checkBodies(DATA, [
    ["new Date(d.at).toLocaleDateString('de-DE', { timeZone: 'Europe/Berlin' })", "2.7.2026"],
    ["new Date(d.at).toLocaleTimeString('en-GB', { timeZone: 'Asia/Tokyo' })", /^0?7:30:00$/],
    ["new Date(d.at).toLocaleString('fr', { month: 'long' })", "juillet"],
    ["new Date(d.at).toLocaleDateString('en', { dateStyle: 'long' })", "July 1, 2026"],
    ["new Date(d.at).toLocaleString('default', { month: 'long' })", "July"],
    ["new Date(NaN).toLocaleDateString()", "Invalid Date"],
    ["d.amount.toLocaleString('de-DE', { style: 'currency', currency: 'EUR' })", "1.234,50\u00a0€"],
    [
      "[d.id.toLocaleString(), NaN.toLocaleString(), (10n ** 4n).toLocaleString('de')].join(' ')",
      "1,234,567,890,123,456,789 NaN 10.000",
    ],
    ["[1000.5, null, new Uint16Array([2000])].toLocaleString('de')", "1.000,5,,2.000"],
    ["['z', 'ä', 'B', 'a'].sort((a, b) => a.localeCompare(b)).join('')", "aäBz"],
    ["['z', 'ä'].sort(new Intl.Collator('sv').compare).join('')", "zä"],
    ["'i'.toLocaleUpperCase('tr') + 'i'.toLocaleUpperCase() + 'I'.toLocaleLowerCase('tr')", "İIı"],
    ["[1000, 2000].map(new Intl.NumberFormat(['xx', 'de']).format).join(' ')", "1.000 2.000"],
    ["new Intl.RelativeTimeFormat('en').format(-1, 'day')", "1 day ago"],
    ["new Intl.ListFormat('de').format(['a', 'b']) + new Intl.PluralRules().select(1)", "a und bone"],
  ]));

test("code: a sort has the order of its locale and options", async () => {
  const unit = fc.constantFrom(..."aAbeEzZ019 _-.,~@$/éÉèêëěåäőñżçęāăßøЖ");
  const random = await fc.sample(fc.string({ unit, maxLength: 3 }), { seed: 3, numRuns: 400 });
  // Each of these falls between the last one and "n", until no rank is left there.
  const texts = ["a", "n", ...Array.from({ length: 120 }, (_, i) => `m${1_000 + i}`), ...random];
  for (const [locale, options] of [[], ["sv"], ["de", { numeric: true, sensitivity: "base" }]] as const) {
    const sorted = texts.toSorted(new Intl.Collator(locale ?? "en-US", options).compare);
    const compare = `(a, b) => a.localeCompare(b, ${JSON.stringify(locale)}, ${JSON.stringify(options)})`;
    await checkBodies(JSON.stringify(texts), [[
      `(d.forEach((a) => (${compare})(a, "n")), d.sort(${compare}))`,
      JSON.stringify(sorted),
    ]]);
  }
  await checkBodies(DATA, [[
    "['b', 'a', ''].map((end) => ('ä'.repeat(5000) + end).localeCompare('ä'.repeat(5000) + 'a'))",
    "[1,0,-1]",
  ]]);
});

test("code: no locale may be given as null, and a locale may have an underscore", () =>
  checkBodies(DATA, [[
    "[null, '', 'de_DE'].map((one) => d.amount.toLocaleString(one)).join(' ')",
    "1,234.5 1,234.5 1.234,5",
  ]]));

const checkCaught = (rows: Row[]) =>
  checkBodies(
    DATA,
    rows.map(([call, error]) => [`(() => { try { ${call} } catch (e) { return String(e) } })()`, error]),
  );

test("code: a locale method whose error is not caught fails the code", () =>
  checkBodies(DATA, [
    ["d.amount.toLocaleString('de_DE')", "1.234,5"],
    ["d.amount.toLocaleString('xx', { minimumFractionDigits: 2 })", /"xx" is not supported/],
    ["d.amount.toLocaleString('de', { style: 'currency' })", /Error: /],
    ["new Intl.NumberFormat('xx').format(1).toLocaleUpperCase()", /"xx" is not supported\. \(line 1\)/],
  ]));

test("L1: a locale call that cannot be honoured, or is too large, throws", () =>
  checkCaught([
    ["d.amount.toLocaleString('xx')", /RangeError: The locale "xx" is not supported\./],
    ["'a'.localeCompare('b', 'de DE')", /"de DE" is not a locale/],
    ["new Date().toLocaleString('en', { timeZone: 'Mars/Base' })", /RangeError.*Mars\/Base/],
    ["new Date().toLocaleString('en', { timezone: 'Asia/Tokyo' })", /Did you mean "timeZone"/],
    ["new Date().toLocaleString('en', { calendar: 'klingon' })", /calendar "klingon" is not supported/],
    ["new Date().toLocaleDateString('en', { timeStyle: 'long' })", /Invalid option: timeStyle/],
    ["new Intl.NumberFormat().format('1e-99999999')", /exponent is too large/],
    ["'a'.repeat(5000).toLocaleUpperCase('tr')", /over 4096 characters/],
    [
      "Array.from({ length: 101 }, (_, n) => n.toLocaleString('en', { ['x' + n]: 1 }))",
      /more than 100 different/,
    ],
  ]));
