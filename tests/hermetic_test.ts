/** No test or benchmark reaches a name outside the machine. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../", import.meta.url));
const SOURCES = ["tests", "bench"].flatMap((folder) =>
  readdirSync(ROOT + folder, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.(tsx?|[cm]?js|py)$/.test(name) && !/node_modules|artifacts/.test(name))
    .map((name) => ({ path: `${folder}/${name}`, text: readFileSync(`${ROOT}${folder}/${name}`, "utf8") }))
);

/** The host of a string that begins with a URL. */
const HOST = /["'`]https?:\/\/([a-z][a-z\d-]*(?:\.[a-z\d-]+)*\.[a-z]{2,})(?=[:/"'`])/gi;
/** Reserved (RFC 2606, 6761, 6762, 8375), or for private use. */
const RESERVED = /(^|\.)(example\.(com|net|org)|example|test|invalid|localhost|local|internal|home\.arpa)$/i;
/** Never resolved: the service's own hosts in its settings, the namespace of SVG, and the ids of meta-schemas. */
const LABELS = /(^|\.)pylota\.(dev|net)$|^(www\.w3|json-schema|spec\.openapis)\.org$/i;
/** Its URL is part of the golden files. Its resolver and dialer are fakes. */
const GOLDEN = "tests/actors/event_types/built_in/causes/platform.ts";
/** They recognise the chat services and Svix Play by their hosts. In this tier the resolver and the dialer are fakes. */
const CHAT =
  /\/(chat\/(support|urls_test|integration_test)|svix\/\w+\/(own_settings|attempts)_test|alerts\/incidents_test|audit\/secrets_test|config\/whole_plan_test|svix\/narrowing_test)\.ts$/;
/** They check the URLs that are built for AWS, with the same fakes. */
const AWS =
  /^tests\/(lib\/destinations\/(kinds\/\w+|aws_test|headers_test)|routes\/api\/partial_changes_test)\.ts$/;

Deno.test("hermetic: URLs in tests and benchmarks have reserved names", () => {
  const found = SOURCES.filter(({ path }) => path !== GOLDEN && !CHAT.test(path) && !AWS.test(path)).flatMap((
    { path, text },
  ) =>
    [...text.matchAll(HOST)].map(([, host]) => host!)
      .filter((host) => !RESERVED.test(host) && !LABELS.test(host)).map((host) => `${path}: ${host}`)
  );
  assert.deepEqual(found, []);
});

Deno.test("hermetic: a service that is started from code is given a resolver", () => {
  const starters = SOURCES.filter(({ text }) => /\bstartServer\(/.test(text));
  assert.ok(starters.length > 0);
  assert.deepEqual(starters.filter(({ text }) => !/\bresolver\b[^-]/.test(text)).map(({ path }) => path), []);
});
