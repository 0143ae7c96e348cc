/** The packages as the service serves them. */
import assert from "node:assert/strict";
import { RELEASE } from "../../../lib/release.ts";
import { refused, withApi } from "../api/support.ts";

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
  "packages: the response for another version says what to use",
  withApi(async (api) => {
    for (const path of ["/pylota-0.15.0-py3-none-any.whl", "/pylota-0.15.0.tgz", "/pylota-cli-0.15.0.tgz"]) {
      const answer = await api.call("GET", path), { fix } = answer.body.error;
      refused(answer, 404, "route_not_found");
      assert.ok(fix.startsWith(`Use ${path.replace("0.15.0", RELEASE)} of the same host.`), fix);
      assert.ok(answer.headers.get("npm-notice").endsWith(fix));
    }
  }),
);
