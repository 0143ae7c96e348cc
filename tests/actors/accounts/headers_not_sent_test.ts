/** A stored header whose name is denied now is named wherever people look, and survives changes of other fields. */
import assert from "node:assert/strict";
import { withHeaders } from "../../../actors/accounts/endpoints/seals.ts";
import { checkHeaders, liveEndpoints } from "../../../actors/doctor/endpoints.ts";
import { endpointKeys } from "../../../lib/store/rows/endpoints.ts";
import { URL_OK, withApi, world } from "../../routes/api/support.ts";
import { signedIn } from "../../routes/console/support.ts";

Deno.test(
  "headers: the API, the pages and the doctor name one that is not sent, until the headers are set again",
  withApi(async (api) => {
    const { lone, loneKey: key } = await world(api);
    const body = { url: URL_OK, events: ["*"] };
    const { id } = (await api.call("POST", `/v1/tenants/${lone}/webhooks`, { key, body })).body;
    const rowKey = endpointKeys.endpoint(id),
      headers = { "x-real-ip": "hunter2", "x-remote-token": "hunter2" };
    await api.kv.set(rowKey, await withHeaders(api.services, (await liveEndpoints(api.kv))[0]!, headers));
    const patch = async (body: object) => (await api.call("PATCH", `/v1/webhooks/${id}`, { key, body })).body;
    const doctor = async () => JSON.stringify(checkHeaders(await liveEndpoints(api.kv)));
    const visitor = await signedIn(api, key), base = `/console/endpoints/${id}`;

    const saved = await visitor.post(`${base}/settings/request`, { headers: "" });
    assert.equal(saved.location, `${base}/settings/request?done=saved`);
    const shown = await patch({ description: "From the API" });
    assert.deepEqual([shown.headers, shown.headers_not_sent], [{ "x-remote-token": "***" }, ["x-real-ip"]]);
    assert.match(await doctor(), new RegExp(`${id} has headers that are not sent: x-real-ip"`));
    const pages = {
      "": /Not sent with deliveries: x-real-ip</,
      "/settings/request": /x-real-ip.*placeholder="Not sent".*x-remote-token.*placeholder="Unchanged"/s,
    };
    for (const [path, words] of Object.entries(pages)) {
      const { text } = await visitor.get(base + path);
      assert.match(text, words);
      assert.doesNotMatch(text, /hunter2/);
    }

    assert.equal((await patch({ headers: { "x-remote-token": "new" } })).headers_not_sent, undefined);
    assert.equal(await doctor(), "[]");
    assert.doesNotMatch((await visitor.get(base)).text, /Not sent/);
  }),
);
