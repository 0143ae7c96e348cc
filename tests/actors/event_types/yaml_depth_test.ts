/** L1: the YAML reader of the API and the command stops where a document becomes too deep. */
import assert from "node:assert/strict";
import { Parser } from "yaml";
import { parseYaml } from "../../../actors/event_types/openapi/parse_yaml.ts";
import { MAX_JSON_DEPTH } from "../../../lib/json/reader/validator.ts";

const NESTINGS: Record<string, (levels: number) => string> = {
  "flow sequences": (n) => `${"[".repeat(n)}1${"]".repeat(n)}`,
  "flow mappings": (n) => `${"{a: ".repeat(n)}1${"}".repeat(n)}`,
  "block sequences": (n) => `${"- ".repeat(n)}1`,
  "block mappings": (n) => `${Array.from({ length: n }, (_, i) => `${" ".repeat(i)}a:`).join("\n")} 1`,
  "a later document": (n) => `a: 1\n---\n${"- ".repeat(n)}1`,
};

function tokensBeforeRefusal(text: string, message: RegExp): number {
  const { next } = Parser.prototype;
  let tokens = 0;
  Parser.prototype.next = function (source) {
    tokens++;
    return next.call(this, source);
  };
  try {
    assert.throws(() => parseYaml(text), { name: "SyntaxError", message });
    return tokens;
  } finally {
    Parser.prototype.next = next;
  }
}

Deno.test("L1: YAML's depth is refused while it is read, and the deepest allowed document is read", () => {
  const tooDeep = /^is nested deeper than 64 levels at line \d+/;
  for (const [name, nested] of Object.entries(NESTINGS)) {
    assert.equal(
      JSON.stringify(parseYaml(nested(MAX_JSON_DEPTH)).at(-1)).match(/[[{]/g)!.length,
      MAX_JSON_DEPTH,
    );
    assert.throws(() => parseYaml(nested(MAX_JSON_DEPTH + 1)), { message: tooDeep }, name);
    assert.ok(tokensBeforeRefusal(nested(1_000), tooDeep) < 500, name);
  }
  for (const opener of ["[", "{", "? ", "[a: "]) {
    assert.ok(tokensBeforeRefusal(`a:\n ${opener.repeat(10_000)}`, tooDeep) < 500, opener);
  }
  assert.ok(tokensBeforeRefusal(`a: []${"]".repeat(10_000)}`, /not valid YAML: line 1/) < 500);
});

Deno.test("brackets in YAML's texts and comments are no depth", () => {
  const text = "[{".repeat(100);
  assert.deepEqual(parseYaml(`- "${text}" # ${text}\n- |-\n  ${text}`), [[text, text]]);
});
