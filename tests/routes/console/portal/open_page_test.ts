/** The page that an application's URL names. */
import assert from "node:assert/strict";
import { withApi, world } from "../../api/support.ts";
import { customerOf } from "./support.ts";

Deno.test(
  "portal: a value from the application's URL opens only a page of the portal",
  withApi(async (api) => {
    const { platform, lone } = await world(api), customer = await customerOf(api, platform, lone);
    const opened = async (page: string): Promise<string | null> =>
      (await customer.get(`/console/open?${new URLSearchParams({ page })}`)).location;
    const endpoint = `/endpoints/${api.services.ids.next("endpoint")}`;
    for (const page of ["/events?status=failed&q=a+b", "/event-types/view/orders%2Fpaid", "/endpoints/new"]) {
      assert.equal(await opened(page), `/console/${lone}${page}`);
    }
    assert.equal(
      await opened(`${endpoint}?done=verified&status=failed#detail`),
      `/console${endpoint}?status=failed#detail`,
    );
    assert.equal(await opened("/help?é\r\n"), "/console/help?%C3%A9");
    const others = [
      "",
      "https://other.example/events",
      "//other.example/events",
      "javascript:1",
      "/events/../keys",
      "/events/%2e%2e/system",
      "/portal?token=x",
      "/p/0123456789/help",
      "/sign-out",
      "/events/export",
      `${endpoint}/pause`,
      "/endpoints/none",
    ];
    for (const page of others) assert.equal(await opened(page), `/console/${lone}/endpoints`, page);
  }),
);
