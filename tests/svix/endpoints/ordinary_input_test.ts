/** Input that Svix accepts, and that our own API would refuse. */
import assert from "node:assert/strict";
import { URL_OK } from "../../api/support.ts";
import { invalidFields, succeeded } from "../support/api.ts";
import { withApp } from "./support.ts";

Deno.test(
  "a URL's fragment is dropped, unless the # is in a password",
  withApp(async (api) => {
    const { id, url } = await api.create({ url: `${URL_OK}#prod` });
    assert.equal(url, URL_OK);
    for (const [method, ending] of [["PUT", "#"], ["PATCH", "#/a b#ann@example.com"]] as const) {
      const target = `${URL_OK}?by=${method}%23`;
      assert.equal(succeeded(await api.ep(method, `/${id}`, { url: target + ending })).url, target);
    }
    for (const userinfo of ["ann:pa#ss", "ann.example.com:443#ss"]) {
      const answer = await api.ep("POST", "", { url: `https://${userinfo}@hooks.example.com/` });
      assert.deepEqual(invalidFields(answer), ["body.url"]);
    }
  }),
);
