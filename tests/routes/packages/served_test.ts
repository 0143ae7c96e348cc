/** The packages as the service serves them. */
import assert from "node:assert/strict";
import { hash } from "node:crypto";
import { RELEASED } from "../../../clients/released/files.ts";
import { refused, withApi } from "../api/support.ts";
import { SERVED_BY_0_4_0 } from "../../tools/release/served_by_0_4_0.ts";

Deno.test(
  "packages: the JavaScript package is an archive that caches may keep, and is not compressed twice",
  withApi(async (api) => {
    const answer = await api.fetch(
      new Request("http://api.pylota.dev/pylota-0.0.0.tgz", { headers: { "accept-encoding": "gzip" } }),
    );
    assert.equal(answer.status, 200);
    assert.equal(answer.headers.get("content-type"), "application/gzip");
    assert.equal(answer.headers.get("content-encoding"), null);
    assert.match(answer.headers.get("cache-control")!, /public/);
    const text = await new Response(answer.body!.pipeThrough(new DecompressionStream("gzip"))).text();
    assert.match(text, /"name": "pylota",\s+"version": "0\.0\.0"/);
    const etag = answer.headers.get("etag")!;
    const again = await api.call("GET", "/pylota-0.0.0.tgz", { headers: { "if-none-match": etag } });
    assert.equal(again.status, 304);
  }),
);

Deno.test(
  "packages: a service of another version serves every release's files with their bytes",
  withApi(async (api) => {
    const get = async (path: string) =>
      await (await api.fetch(new Request(`http://localhost${path}`))).bytes();
    for (const [name, bytes] of Object.values(RELEASED).flatMap(Object.entries)) {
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
      assert.equal(answer.body.error.fix, `Install ${path.replace("9.9.9", "0.0.0")} of the same host.`);
    }
  }),
);
