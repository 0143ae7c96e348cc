/** Types from schemas: they take all that the schema takes, and refuse what a type can refuse. */
import assert from "node:assert/strict";
import { compileSchema } from "../../../lib/json_schema/compile.ts";
import { TypeNames } from "../../../lib/json_schema/types/names.ts";
import { PARSED, PythonTypes } from "../../../lib/json_schema/types/python.ts";
import { unionOf } from "../../../lib/json_schema/types/python_syntax.ts";
import { shapesOf } from "../../../lib/json_schema/types/shape.ts";
import { TypeScriptTypes } from "../../../lib/json_schema/types/typescript.ts";
import { namer } from "../../../lib/text/namer.ts";
import { runProgram } from "../../support/within.ts";
import { needsPython, typeCheck } from "../../support/python.ts";

interface Case {
  says: string;
  schema: unknown;
  takes: unknown[];
  /** Wrong by the schema and by both languages' types. */
  refuses: unknown[];
}

const CASES: Case[] = [
  { says: "every value", schema: true, takes: [1, "a", null], refuses: [] },
  {
    says: "no value",
    schema: { type: "object", properties: { gone: false } },
    takes: [{}],
    refuses: [{ gone: 1 }],
  },
  {
    says: "texts",
    schema: { type: "string", minLength: 1, pattern: "^a", maxLength: 9 },
    takes: ["a"],
    refuses: [1],
  },
  {
    says: "numbers",
    schema: { type: "number", minimum: 0, multipleOf: 0.5 },
    takes: [1, 1.5],
    refuses: ["1"],
  },
  {
    says: "whole numbers",
    schema: { type: "integer", exclusiveMaximum: 9 },
    takes: [1],
    refuses: ["1", null],
  },
  { says: "several types", schema: { type: ["string", "null"] }, takes: ["a", null], refuses: [1] },
  { says: "one value", schema: { const: "a" }, takes: ["a"], refuses: ["b"] },
  {
    says: "listed values",
    schema: { type: "string", enum: ["a", 'b"\\\n', "c"] },
    takes: ["a", 'b"\\\n'],
    refuses: ["d", 1],
  },
  {
    says: "listed values of any kind",
    schema: { enum: [1, true, null, { a: [1] }] },
    takes: [1, true, null, { a: [1] }],
    refuses: ["a"],
  },
  {
    says: "objects",
    schema: {
      type: "object",
      properties: {
        id: { type: "string", description: 'Yours. */ """ \n# import os' },
        note: { type: "string" },
      },
      required: ["id"],
      additionalProperties: false,
    },
    takes: [{ id: "a" }, { id: "a", note: "b" }],
    refuses: [{}, { id: 1 }, { note: "b" }, { id: "a", other: 1 }],
  },
  {
    says: "fields whose names are no names in a language",
    schema: {
      properties: { "order-id": { type: "string" }, class: { type: "string" }, __x: { type: "string" } },
      required: ["class"],
    },
    takes: [{ class: "a" }, { class: "a", "order-id": "b", __x: "c" }],
    refuses: [{ class: 1 }, { "order-id": "b" }, { class: "a", __x: 1 }],
  },
  {
    says: "fields without names",
    schema: {
      type: "object",
      additionalProperties: { type: "integer" },
      propertyNames: { maxLength: 3 },
      maxProperties: 5,
    },
    takes: [{}, { a: 1 }],
    refuses: [{ a: "1" }],
  },
  {
    says: "an object of whatever",
    schema: { type: "object", minProperties: 1 },
    takes: [{ a: 1 }],
    refuses: [1, "a"],
  },
  {
    says: "lists",
    schema: {
      type: "array",
      items: { type: "object", required: ["n"], properties: { n: { type: "integer" } } },
      minItems: 1,
      uniqueItems: true,
    },
    takes: [[{ n: 1 }]],
    refuses: [[{}], [{ n: "1" }], { n: 1 }],
  },
  {
    says: "lists with places",
    schema: { prefixItems: [{ type: "string" }, { type: "integer" }], items: false, minItems: 1 },
    takes: [["a"], ["a", 1]],
    refuses: [[null]],
  },
  {
    says: "parts that are used twice, and one inside itself",
    schema: {
      $defs: {
        address: { type: "object", properties: { city: { type: "string" } }, required: ["city"] },
        "a/b": {
          type: "object",
          properties: { next: { $ref: "#/$defs/a~1b" }, to: { $ref: "#/$defs/address" } },
        },
      },
      $ref: "#/$defs/a~1b",
    },
    takes: [{}, { to: { city: "a" }, next: { next: { to: { city: "b" } } } }],
    refuses: [{ to: {} }, { to: { city: 1 } }, { next: { next: { to: {} } } }],
  },
  {
    says: "any JSON but null, which contains itself through a list and a record",
    schema: {
      anyOf: [{ type: "string" }, { items: { $ref: "#" }, type: "array" }, {
        type: "object",
        additionalProperties: { $ref: "#" },
      }],
    },
    takes: ["a", [["a"]], { a: { b: ["c"] } }],
    refuses: [[[null]], { a: { b: null } }],
  },
  {
    says: "two parts that contain each other",
    schema: {
      $defs: {
        user: { properties: { team: { $ref: "#/$defs/team" }, age: { type: "integer" } } },
        team: { properties: { users: { type: "array", items: { $ref: "#/$defs/user" } } } },
      },
      properties: { by: { $ref: "#/$defs/user", required: ["age"] }, of: { $ref: "#/$defs/team" } },
    },
    takes: [{ by: { age: 1, team: { users: [{ team: {} }] } } }],
    refuses: [{ by: { age: 1, team: { users: [{ age: "1" }] } } }, {
      of: { users: [{ team: { users: 1 } }] },
    }],
  },
  {
    says: "a circle that does not go into the data",
    schema: { anyOf: [{ type: "string" }, { $ref: "#" }] },
    takes: ["a"],
    refuses: [],
  },
  {
    says: "a record with required keys",
    schema: {
      type: "object",
      propertyNames: { type: "string", enum: ["eur", "usd"] },
      additionalProperties: { type: "number" },
      required: ["eur", "usd"],
    },
    takes: [{ eur: 1, usd: 1.5 }],
    refuses: [{ eur: "1", usd: 1 }, { eur: 1 }],
  },
  {
    says: "a required key that a pattern in another part describes",
    schema: { allOf: [{ patternProperties: { ".*": { type: "number" } } }, { required: ["eur"] }] },
    takes: [{ eur: 1 }],
    refuses: [{ eur: "1" }],
  },
  {
    says: "all of several schemas",
    schema: {
      type: "object",
      properties: { a: { type: ["string", "integer"] } },
      allOf: [{ properties: { a: { type: "string" } }, required: ["a"] }, {
        properties: { b: { type: "integer" } },
      }],
    },
    takes: [{ a: "a" }, { a: "a", b: 1 }],
    refuses: [{ a: 1 }, { b: 1 }, { a: "a", b: "b" }],
  },
  {
    says: "one of several schemas",
    schema: {
      type: "object",
      properties: { email: { type: "string" }, phone: { type: "string" } },
      anyOf: [{ required: ["email"] }, { required: ["phone"] }],
    },
    takes: [{ email: "a" }, { phone: "a" }, { email: "a", phone: "b" }],
    refuses: [{}, { email: 1 }],
  },
  {
    says: "kinds that a field tells apart",
    schema: {
      oneOf: [
        {
          type: "object",
          properties: { kind: { const: "card" }, last4: { type: "string" } },
          required: ["kind", "last4"],
        },
        { type: "object", properties: { kind: { const: "cash" } }, required: ["kind"] },
      ],
    },
    takes: [{ kind: "cash" }, { kind: "card", last4: "1234" }],
    refuses: [{ kind: "card" }, { kind: "other" }],
  },
  {
    says: "conditions",
    schema: {
      type: "object",
      properties: { paid: { type: "boolean" }, at: { type: "string" } },
      required: ["paid"],
      if: { properties: { paid: { const: true } } },
      then: { required: ["at"] },
    },
    takes: [{ paid: false }, { paid: true, at: "a" }],
    refuses: [{ at: "a" }],
  },
  {
    says: "OpenAPI 3.0's nullable, also beside a reference",
    schema: { $defs: { id: { type: "string" } }, items: { $ref: "#/$defs/id", nullable: true } },
    takes: [["a", null]],
    refuses: [[1]],
  },
  {
    says: "tuples of draft 7",
    schema: { type: "array", items: [{ type: "string" }, { type: "integer" }], additionalItems: false },
    takes: [["a", 1]],
    refuses: [[null], ["a", 1, null]],
  },
  {
    says: "what draft 7 ignores beside a reference",
    schema: {
      $schema: "http://json-schema.org/draft-07/schema#",
      definitions: { id: { type: "string" } },
      items: { $ref: "#/definitions/id", type: "integer" },
    },
    takes: [["a"]],
    refuses: [[1]],
  },
  {
    says: "a pattern for every name",
    schema: { type: "object", patternProperties: { "^(.*)$": { type: "string" } } },
    takes: [{ a: "a" }],
    refuses: [{ a: 1 }],
  },
  {
    says: "a pattern for some names",
    schema: { patternProperties: { "^x": { type: "string" } }, additionalProperties: { type: "integer" } },
    takes: [{ x: "a", y: 1 }],
    refuses: [{ y: null }],
  },
  {
    says: "a pattern that leaves other names open",
    schema: { type: "object", patternProperties: { "^x": { type: "string" } } },
    takes: [{ x: "a", y: 1 }],
    refuses: [1],
  },
  {
    says: "references by id and by anchor",
    schema: {
      $defs: { a: { $id: "Name", type: "string" }, b: { $anchor: "count", type: "integer" } },
      properties: { a: { $ref: "Name" }, b: { $ref: "#count" } },
    },
    takes: [{ a: "a", b: 1 }],
    refuses: [{ a: 1 }, { b: "b" }],
  },
  {
    says: "what no type can say",
    schema: {
      not: { type: "string" },
      dependentRequired: { a: ["b"] },
      title: "x",
      format: "date",
      examples: [1],
      default: 1,
    },
    takes: [1, null],
    refuses: [],
  },
];

const values = CASES.flatMap(({ says, schema, takes, refuses }, number) => {
  const compiled = compileSchema(schema);
  assert.ok(!("errors" in compiled), says);
  const judged = (value: unknown, right: boolean) => {
    assert.equal(compiled.validate(value, "").length === 0, right, `${says}: ${JSON.stringify(value)}`);
    return { says, number, value, right };
  };
  return [...takes.map((value) => judged(value, true)), ...refuses.map((value) => judged(value, false))];
});

/** Each value stands on a line of its own. These are the lines with an error, and those that should have one. */
function compare(code: string, found: readonly number[], text: string): void {
  const lines = code.split("\n");
  for (const [i, { says, value, right }] of values.entries()) {
    const line = lines.findIndex((line) => line.startsWith(`v${i}:`) || line.startsWith(`const v${i}:`)) + 1;
    assert.ok(line > 0);
    assert.equal(!found.includes(line), right, `${says}: ${JSON.stringify(value)}\n${text}`);
  }
}

Deno.test("types from schemas: TypeScript takes what a schema takes, and refuses what is wrong", async () => {
  const names = new TypeNames(namer([])), module = new TypeScriptTypes(names);
  const types = CASES.map(({ schema }, i) => module.declare(names.reserve(shapesOf(schema), `Case${i}Data`)));
  const tried = values.map(({ value, number }, i) =>
    `const v${i}: Case${number}Data = ${JSON.stringify(value)};\n`
  );
  const code = [...types, ...tried, `export const all = [${values.map((_, i) => `v${i}`)}];\n`].join("");
  const folder = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${folder}/deno.json`, '{"compilerOptions":{"strict":true}}');
    await Deno.writeTextFile(`${folder}/types.ts`, code);
    const { stderr } = await runProgram(Deno.execPath(), ["check", "types.ts"], {
      cwd: folder,
      env: { NO_COLOR: "1" },
    });
    const found = [...stderr.matchAll(/types\.ts:(\d+):\d+/g)].map((match) => Number(match[1]));
    compare(code, found, stderr);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test(
  needsPython("types from schemas: Python takes what a schema takes, and refuses what is wrong", "mypy"),
  async () => {
    const module = new PythonTypes(namer([]), PARSED);
    const types = CASES.map(({ schema }, i) =>
      unionOf(module.add(module.names.reserve(shapesOf(schema), `Case${i}Data`)))
    );
    const tried = values.map(({ value, number }, i) => `v${i}: ${types[number]} = ${pythonValue(value)}\n`);
    const imports =
      "from typing import Any, Dict, List, Literal, NoReturn, NotRequired, TypedDict, Union\n\n\n";
    const code = imports + module.takeDefinitions() + tried.join("");
    const path = await Deno.makeTempFile({ suffix: ".py" });
    try {
      await Deno.writeTextFile(path, code);
      const { lines, text } = await typeCheck(path);
      compare(code, lines, text);
    } finally {
      await Deno.remove(path);
    }
  },
);

function pythonValue(value: unknown): string {
  if (value === null) return "None";
  if (typeof value === "boolean") return value ? "True" : "False";
  if (Array.isArray(value)) return `[${value.map(pythonValue).join(", ")}]`;
  if (typeof value !== "object") return JSON.stringify(value);
  return `{${
    Object.entries(value).map(([name, item]) => `${JSON.stringify(name)}: ${pythonValue(item)}`).join(", ")
  }}`;
}
