import assert from "node:assert/strict";
import { URL_OK, world } from "../../api/support.ts";
import { signedIn } from "../../console/support.ts";
import { succeeded, withSvixApi } from "../support/api.ts";
import { send } from "./support.ts";

Deno.test(
  "the console's search opens what /api/v1 shows an id for, within the key's reach",
  withSvixApi(async (api) => {
    const { loneKey } = await world(api), app = await api.app("acme");
    const endpoint = succeeded(await api.svix("POST", "/app/acme/endpoint", { url: URL_OK }), 201);
    const { id } = succeeded(await send(api), 202), svix_id = `app_${"a".repeat(27)}`;
    const body = { name: "Imported", slug: "imported", svix_id };
    const imported = succeeded(await api.call("POST", "/v1/tenants", { key: api.token, body }), 201);
    const [operator, stranger] = [await signedIn(api, api.token), await signedIn(api, loneKey)];
    const pages = {
      [id]: `/console/events/${id}`,
      [app.id]: `/console/ten_${app.id.slice(-26)}`,
      [endpoint.id]: `/console/endpoints/whk_${endpoint.id.slice(-26)}`,
      [svix_id]: `/console/${imported.id}`,
    };
    for (const [words, page] of Object.entries(pages)) {
      assert.equal((await operator.get(`/console/find?q=${words}`)).location, page);
      assert.equal((await operator.get(page)).status, 200);
      assert.equal((await stranger.get(`/console/find?q=${words}`)).location, null);
    }
    assert.ok(
      (await operator.get(`/console/ten_${app.id.slice(-26)}/events`)).text.includes(`/events/${id}`),
    );
  }),
);
