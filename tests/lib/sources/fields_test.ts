/** The parsers that find an id, a type or a handshake in a request, as properties. */
import assert from "node:assert/strict";
import { findFields } from "../../../lib/json/reader/find_fields.ts";
import { contentOf } from "../../../lib/sources/content.ts";
import { formFields } from "../../../lib/sources/form.ts";
import { findHandshake, placeReader } from "../../../lib/sources/handshakes.ts";
import { PROVIDERS } from "../../../lib/sources/providers.ts";
import { fc } from "../../support/runs.ts";
import { bytes, run } from "./support.ts";

const FORM = "application/x-www-form-urlencoded";

Deno.test("source fields: a path finds what JSON.parse has there, in objects and in lists", async () => {
  const name = fc.constantFrom("a", "b", "0", "1");
  const value = fc.anything({
    key: name,
    values: [fc.constantFrom("x", "", 'ë"', 7, -1.5, null, true)],
    maxKeys: 3,
  });
  const path = fc.array(name, { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(
      value,
      fc.array(path, { minLength: 8, maxLength: 20 }),
      fc.nat(2),
      async (json, paths, indent) => {
        const expected = paths.flatMap((names) => {
          const found = names.reduce((one, name) => typeof one === "object" ? one?.[name] : undefined, json);
          return ["string", "number"].includes(typeof found) && found !== ""
            ? [[`.${names.join(".")}`, `${found}`]]
            : [];
        });
        const { fields } = await findFields(
          JSON.stringify(json, null, indent),
          paths.map((one) => `.${one.join(".")}`),
          run,
        );
        assert.deepEqual(fields, new Map(expected));
      },
    ),
    { numRuns: 500 },
  );
});

Deno.test("source fields: any text is read as the form that URLSearchParams reads", async () => {
  const text = fc.string({
    unit: fc.constantFrom(..."ab=&+%24CFfg ë", "%C3%AB", "%EF%BB%BF", "%00"),
    maxLength: 20,
  });
  await fc.assert(
    fc.property(text, (sent) => {
      // Some runtimes misread a raw character beside a broken escape, so the reference gets it escaped.
      const form = new URLSearchParams(sent.replaceAll("ë", "%C3%AB"));
      assert.deepEqual(
        formFields(bytes(sent)),
        new Map([...form.keys()].map((name) => [name, form.getAll(name)])),
      );
    }),
    { numRuns: 500 },
  );
});

Deno.test("source fields: a form is read in its charset, and a path finds a name with brackets", async () => {
  for (
    const [charset, sent, expected] of [
      ["; charset=ISO-8859-1", "M%FCller", "Müller"],
      [';charset="windows-1252"', "%80+5", "€ 5"],
      ["; charset=utf-8", "M%C3%BCller", "Müller"],
      ["; charset=unheard-of", "M%C3%BCller", "Müller"],
    ]
  ) {
    const { data, fields } = await contentOf(bytes(`data%5Bitems%5D[0]=${sent}`), FORM + charset, [
      ".data.items.0",
    ], run);
    assert.deepEqual([JSON.parse(data.text), fields.get(".data.items.0")], [
      { "data[items][0]": expected },
      expected,
    ]);
  }
});

Deno.test("source fields: a multipart form's text fields are found beside any attachment", async () => {
  const decoy = bytes('\r\nContent-Disposition: form-data; name="token"\r\n\r\ndecoy\r\n');
  const file = fc.oneof(fc.uint8Array(), fc.constant(decoy)),
    text = fc.string({ unit: "grapheme", minLength: 1 });
  await fc.assert(fc.property(text, file, file, async (token, before, after) => {
    const form = new FormData();
    form.append("a", new File([before], "a.bin"));
    form.append("token", token);
    form.append("token", new File([after], "token"));
    const request = new Response(form), type = request.headers.get("content-type");
    const { fields } = await contentOf(await request.bytes(), type, [".token", ".a"], run);
    assert.deepEqual(fields, new Map([[".token", token]]));
  }));
});

Deno.test("source handshakes: no unverified request gets a response that depends on a key", async () => {
  const all = Object.values(PROVIDERS).filter(({ handshakes }) => handshakes);
  const places = all.flatMap(({ handshakes }) => handshakes.flatMap(({ when }) => Object.entries(when)));
  const given = fc.subarray(places).chain((some) =>
    fc.tuple(
      ...some.map(([place, value]) =>
        fc.tuple(fc.constant(place), fc.oneof(fc.constant(`${value}`), fc.string()))
      ),
    )
  );
  let answered = 0;
  await fc.assert(fc.property(given, fc.constantFrom("GET", "POST", "PUT"), (pairs, method) => {
    const values = new Map(pairs),
      query = pairs.flatMap(([place, value]) => place[0] === "?" ? [[place.slice(1), value]] : []);
    const at = placeReader((name) => values.get(name) ?? null, `?${new URLSearchParams(query)}`, values);
    for (const [place, value] of pairs) assert.equal(at(place), value);
    for (const provider of all) {
      const handshake = findHandshake(provider, method, at, false);
      if (handshake === undefined) continue;
      answered++;
      assert.equal(method, handshake.method ?? "POST");
      assert.deepEqual(handshake.reply?.(at, bytes("one")), handshake.reply?.(at, bytes("two")));
    }
  }));
  assert.ok(answered > 0);
});
