/** Input that only a deadline would end, were it not for steps and sizes: for schemas, OpenAPI documents and templates. */

export const times = <T>(length: number, make: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => make(i));
export const named = (length: number, value: unknown): object =>
  Object.fromEntries(times(length, (i) => [`f${i.toString(36)}`, value]));
/** Without a period, so that RE2 needs ever new states. */
const letters = (length: number): string =>
  times(length, (i) => "ab"[Math.imul(i ^ i >> 3, 0x9e3779b1) >>> 31]).join("");

/** Each is refused as too costly. */
export const COSTLY_CHECKS: Record<string, () => [schema: object, data: unknown]> = {
  "a large count": () => [{ pattern: "[ab]*a[ab]{300}$" }, `${letters(25_000)}c`],
  "a long text for RE2": () => [{ pattern: "[ab]*a[ab]{20}$" }, `${letters(230_000)}c`],
  "many texts for RE2":
    () => [{ items: { not: { pattern: "[ab]*a[ab]{20}$" } } }, Array(400).fill(`${letters(1_000)}c`)],
  "large classes for RE2":
    () => [{ allOf: times(40, (i) => ({ not: { pattern: `^(\\p{L}+)+!${i}` } })) }, `${letters(200)}1`],
  "many patterns for RE2": () => [
    { allOf: times(400, (i) => ({ not: { pattern: `^(a+)+(?:[a-c]?){400}!${i}` } })) },
    "a".repeat(40),
  ],
  "a large object, again and again": () => [
    { allOf: times(1_500, () => ({ additionalProperties: true })), unevaluatedProperties: false },
    named(50_000, 1),
  ],
};

export const openApiWith = (media: object, components: object = {}, webhooks = 1): string =>
  JSON.stringify({
    openapi: "3.1.0",
    webhooks: named(webhooks, { post: { requestBody: { content: { "application/json": media } } } }),
    components,
  });

/** With what the refusal says. */
export const COSTLY_DOCUMENTS: Record<string, () => [text: string, refusal: RegExp]> = {
  "long YAML": () => [`a: [${"0,".repeat(20_000)}]`, /is YAML of over 32768 characters/],
  "dense YAML": () => [`a: [${"0,".repeat(16_000)}]`, /has no webhooks/],
  "dense JSON": () => [`{"a":[${"{},".repeat(300_000)}1.0]}`, /has no webhooks/],
  "anchors that are searched for": () => [
    openApiWith({ schema: { allOf: Array(5_000).fill({ $ref: "#last" }) } }, {
      a: named(20_000, {}),
      b: { $anchor: "last" },
    }),
    /has a webhook that takes over 200000 steps/,
  ],
  "one example, many times": () => [
    openApiWith({ schema: {}, examples: named(5_000, { $ref: "#/components/e" }) }, {
      e: { value: "x".repeat(500_000) },
    }),
    /has a webhook that takes over 200000 steps/,
  ],
  "one schema in many webhooks": () => [
    openApiWith({ schema: { $ref: "#/components/s" } }, { s: { description: "x".repeat(500_000) } }, 20),
    /has schemas of over 4 MB/,
  ],
};

/** The JSON of an event's data, as large as an event or the limit on numbers allows. */
export const COSTLY_DATA: Record<string, () => string> = {
  "numbers": () => `{"a":[${"1,".repeat(250_000)}1]}`,
  "numbers with a spelling": () => `{"a":[${"1.0,".repeat(125_000)}1]}`,
  "different spellings": () => `{"a":{${times(10_000, (i) => `"f${i}":1.${"0".repeat(1 + i % 3)}`)}}}`,
  "long numbers": () => `{"a":[${times(10_000, (i) => `12345678901234${10_000 + i}`)}]}`,
  "fields": () => JSON.stringify(named(50_000, 1)),
  "links": () => JSON.stringify(named(10, "https://a.example/)".repeat(2_500))),
};
