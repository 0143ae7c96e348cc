/** The pages of /docs: complete, under a strict policy, as Markdown too, and every link leads somewhere. */
import assert from "node:assert/strict";
import { catalogue } from "../../../actors/owner_kinds.ts";
import { fileOf, guideNames, targetOf, withMetrics } from "../../../routes/docs/guides.ts";
import { anchorOf } from "../../../routes/docs/markdown.ts";
import { fieldsOf, typeOf } from "../../../routes/docs/reference/schema.ts";
import type { Api } from "../api/support.ts";
import { withDocs } from "./with_docs.ts";
import { docsPaths } from "../../docs/support/paths.ts";

const read = async (api: Api, path: string): Promise<string> => {
  const { status, text } = await api.call("GET", path);
  assert.equal(status, 200, path);
  return text;
};

const digestOf = async (text: string): Promise<string> =>
  new Uint8Array(await crypto.subtle.digest("SHA-256", new TextEncoder().encode(text))).toBase64();

Deno.test(
  "docs: every page is open, and the policy knows its one style and its one script by their hashes",
  withDocs(async (api) => {
    for (const path of [...await docsPaths(api), "/docs/search?q=replay"]) {
      const { status, headers, text } = await api.call("GET", path);
      assert.equal(status, 200, path);
      assert.equal(headers.get("content-type"), "text/html; charset=utf-8");
      assert.match(headers.get("request-id")!, /^req_/);
      const policy = headers.get("content-security-policy")!;
      assert.match(
        policy,
        /^default-src 'none'; style-src 'sha256-[^']+'; script-src 'sha256-[^']+'; base-uri 'none'/,
      );
      assert.ok(!policy.includes("unsafe"));
      assert.doesNotMatch(
        text,
        /<script |\son[a-z]+="|\sstyle="|<link|<img(?! src="\/docs\/images\/)|javascript:|@import|\burl\(/i,
        path,
      );
      for (const [, tag, inner] of text.matchAll(/<(style|script)>([^]*?)<\/\1>/g)) {
        assert.ok(policy.includes(`${tag}-src 'sha256-${await digestOf(inner!)}'`), `${path}: ${tag}`);
      }
      assert.match(text, /^<!doctype html>\n<html lang="en">/);
      assert.equal(text.match(/<h1/g)?.length, 1, path);
      const ids = [...text.matchAll(/\sid="([^"]+)"/g)].map((match) => match[1]!);
      assert.equal(new Set(ids).size, ids.length, `${path}: no id twice`);
    }
  }),
);

Deno.test(
  "docs: every page is there as Markdown, and llms.txt lists them all",
  withDocs(async (api) => {
    const list = await read(api, "/llms.txt");
    for (const path of await docsPaths(api)) {
      assert.ok(list.includes(`](${path}.md)`), path);
      const { headers, text } = await api.call("GET", `${path}.md`);
      assert.equal(headers.get("content-type"), "text/markdown; charset=utf-8");
      assert.match(text, /^# \S/, path);
      assert.doesNotMatch(text, /^```\w+ (run$|in |cannot )/m, `${path}: marks for tests`);
    }
  }),
);

Deno.test(
  "docs: the reference has every route and every event, and links to its parts from before lead there",
  withDocs(async (api) => {
    const overview = await read(api, "/docs/api");
    assert.deepEqual([overview.includes("E-mail alerts"), overview.includes("Email alerts")], [true, false]);
    const wanted = [
      ...api.rows.map(({ method, path }) => anchorOf(`${method} ${path}`)),
      ...[...catalogue.keys()].map((name) => `event-${name}`),
    ];
    const parts = new Map<string, Promise<string>>();
    for (const anchor of wanted) {
      // The script of the page follows this link when `/docs/api#…` is opened.
      const part = new RegExp(`href="(/docs/api/[a-z-]+)#${anchor}"`).exec(overview)?.[1];
      assert.ok(part !== undefined, anchor);
      assert.ok(
        (await parts.getOrInsertComputed(part, () => read(api, part))).includes(` id="${anchor}"`),
        anchor,
      );
    }
  }),
);

Deno.test(
  "docs: every link leads to a page, a heading or a picture that is there",
  withDocs(async (api) => {
    const paths = await docsPaths(api), texts = new Map<string, string>();
    for (const path of paths) texts.set(path, await read(api, path));
    const ids = new Map(Array.from(texts, ([path, text]) => [path, new Set(text.match(/(?<= id=")[^"]+/g))]));
    const files = new Set<string>();
    for (const [path, text] of texts) {
      for (const [, href] of text.matchAll(/<a [^>]*?href="([^"]+)"/g)) {
        if (href!.startsWith("https://")) continue; // another site
        const [page, anchor] = href!.split("#");
        if (page !== "" && !texts.has(page!)) files.add(page!);
        if (anchor !== undefined) assert.ok(ids.get(page || path)?.has(anchor), `${path}: ${href}`);
      }
    }
    for (const file of files) await read(api, file);
    assert.equal((await api.call("GET", "/docs/guides/no-such-guide")).status, 404);
    assert.equal((await api.call("GET", "/docs/images/no-such-picture.webp")).status, 404);
  }),
);

Deno.test(
  "docs: the changelog, which lies outside docs/, and the guides link to each other in the service",
  withDocs(async (api) => {
    assert.match(
      await read(api, "/docs/operate/upgrade"),
      /<a href="\/docs\/reference\/changelog">changelog</,
    );
    assert.match(await read(api, "/docs/reference/changelog"), /<a href="\/docs\/guides\/order">order</);
  }),
);

Deno.test("docs: links of guides to files of the project are there, and lead to nothing in the service", async () => {
  for (const name of guideNames) {
    const file = new URL(`../../../${fileOf(name)}`, import.meta.url);
    for (const [, href] of (await Deno.readTextFile(file)).matchAll(/\]\(([^)\s]+)\)/g)) {
      if (targetOf(href!, name) === null) await Deno.stat(new URL(href!.split("#")[0]!, file));
    }
  }
});

Deno.test("docs: the table of metrics is generated from their definitions", () => {
  const metrics = {
    a: { kind: "gauge", help: "One.", labels: [] },
    b: { kind: "counter", help: "Another.", labels: ["y", "z"] },
  } as const;
  assert.equal(
    withMetrics("# Monitoring\n", metrics),
    "# Monitoring\n\n| Metric | Meaning |\n| --- | --- |\n| `a` | One. |\n| `b{y,z}` | Another. |\n",
  );
});

Deno.test("docs: a schema's fields in words", () => {
  const id = "^whk_[0-7][0-9A-HJKMNP-TV-Z]{25}$";
  const schema = {
    type: "object",
    required: ["id"],
    properties: {
      id: { type: "string", pattern: id },
      mode: { anyOf: [{ type: "string", enum: ["a", "b"] }, { type: "null" }] },
      to: {
        type: "array",
        maxItems: 5,
        items: { type: "object", required: ["name"], properties: { name: { type: "string", minLength: 1 } } },
      },
      at: { type: "string", format: "date-time" },
      sequence: { type: ["integer", "null"], minimum: 1 },
    },
  };
  assert.deepEqual(fieldsOf(schema).map(({ path, type, required, note }) => [path, type, required, note]), [
    ["id", "whk_… id", true, ""],
    ["mode", '"a" or "b" or null', false, ""],
    ["to", "object[]", false, "At most 5 items."],
    ["to[].name", "string", true, "At least 1 characters."],
    ["at", "time, RFC 3339", false, ""],
    ["sequence", "integer or null", false, "At least 1."],
  ]);
  assert.equal(typeOf({ const: 1 }), "1");
  assert.equal(typeOf({}), "any JSON");
});
