/** The packages as the service serves them. */
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { globSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { RELEASE } from "../../../lib/release.ts";
import { ROOT } from "../../support/runtime.ts";
import { refused, withApi } from "../api/support.ts";
import { SERVED_BY_0_4_0 } from "../../tools/release/served_by_0_4_0.ts";
import { withDocs } from "../docs/with_docs.ts";

Deno.test(
  "packages: the JavaScript package is an archive that caches may keep, and is not compressed twice",
  withApi(async (api) => {
    const answer = await api.fetch(
      new Request(`http://api.pylota.dev/pylota-${RELEASE}.tgz`, { headers: { "accept-encoding": "gzip" } }),
    );
    assert.equal(answer.status, 200);
    assert.equal(answer.headers.get("content-type"), "application/gzip");
    assert.equal(answer.headers.get("content-encoding"), null);
    assert.match(answer.headers.get("cache-control")!, /public/);
    const text = await new Response(answer.body!.pipeThrough(new DecompressionStream("gzip"))).text();
    assert.match(text, new RegExp(`"name": "pylota",\\s+"version": "${RELEASE}"`));
    const etag = answer.headers.get("etag")!;
    const again = await api.call("GET", `/pylota-${RELEASE}.tgz`, { headers: { "if-none-match": etag } });
    assert.equal(again.status, 304);
  }),
);

Deno.test(
  "packages: the service serves every release's files with their bytes",
  withApi(async (api) => {
    const get = async (path: string) =>
      await (await api.fetch(new Request(`http://localhost${path}`))).bytes();
    for (const file of globSync("clients/released/*/*", { cwd: ROOT })) {
      const name = basename(file), bytes = readFileSync(ROOT + file);
      assert.equal(hash("sha256", await get(`/${name}`)), hash("sha256", bytes), name);
    }
    assert.equal(
      `sha512-${hash("sha512", await get("/client.tgz"), "base64")}`,
      SERVED_BY_0_4_0["/client.tgz"],
    );
  }),
);

Deno.test(
  "packages: the response for an unknown version names the current one",
  withApi(async (api) => {
    for (const path of ["/pylota-9.9.9-py3-none-any.whl", "/pylota-9.9.9.tgz", "/pylota-cli-9.9.9.tgz"]) {
      const answer = await api.call("GET", path);
      refused(answer, 404, "route_not_found");
      assert.equal(answer.body.error.fix, `Install ${path.replace("9.9.9", RELEASE)} of the same host.`);
    }
  }),
);

Deno.test(
  "packages: an earlier release's path has the methods and the OpenAPI entry of any other",
  withDocs(async (api) => {
    const path = "/pylota-0.5.0.tgz";
    for (const [method, status] of [["HEAD", 200], ["OPTIONS", 204], ["POST", 405]] as const) {
      assert.equal((await api.call(method, path)).status, status, method);
    }
    assert.match(
      (await api.call("GET", "/openapi.json")).body.paths[path].get.summary,
      /kept for lock files/,
    );
  }),
);
