/** svix-react in Chromium, on a page of another site. */
import assert from "node:assert/strict";
import type { Json } from "../../api/support.ts";
import { inBrowser, shoot } from "../../console/browser/support.ts";
import { eventually } from "../../../support/within.ts";
import { openProduct } from "./product.ts";

inBrowser(
  "svix-react lists and creates endpoints with the token of the portal call",
  async (browser, served) => {
    await using product = await openProduct(browser, served);
    const { page, call } = product, { token } = await product.access("acme");
    const [old, added] = [`${served.receiver}/old`, `${served.receiver}/added`];
    await call("POST", "/api/v1/app/acme/endpoint", { url: old });
    await product.show("endpoints", { token, appId: "acme", serverUrl: served.origin });
    await page.getByText(old).waitFor();
    await page.getByRole("textbox").fill(added);
    await page.getByRole("button", { name: "Add" }).click();
    await page.getByRole("listitem").getByText(added).waitFor();
    const { data } = await call("GET", "/api/v1/app/acme/endpoint");
    assert.deepEqual(data.map(({ url }: Json) => url).sort(), [added, old]);
  },
);

inBrowser(
  "svix-react's AppPortal shows each URL's own portal, in the asked mode and at full height",
  async (browser, served) => {
    await using product = await openProduct(browser, served);
    const { page, call } = product, frame = page.frameLocator("iframe");
    const shows = (name: string) => frame.getByText(`Orders of ${name}`).waitFor();
    const scheme = () => page.frames()[1]!.evaluate("getComputedStyle(document.documentElement).colorScheme");
    const height = async () => (await page.locator("iframe").boundingBox())!.height;
    const [first, second] = [await product.access("first"), await product.access("second")];
    for (const name of ["first", "second"]) {
      await call("POST", `/api/v1/app/${name}/endpoint`, {
        url: served.receiver,
        description: `Orders of ${name}`,
      });
    }

    await product.show("portal", { url: first.url });
    await frame.getByText(product.origin).waitFor();
    await shoot(page, "embedded-notice");
    await call("PUT", "/v1/branding", { name: "Northwind", embed_origins: [product.origin] });

    await product.show("portal", { url: first.url, darkMode: true, fontFamily: "Roboto", icon: "x" });
    await shows("first");
    await page.frames()[1]!.waitForLoadState();
    assert.equal(await scheme(), "dark");
    await product.show("portal", { url: second.url });
    await shows("second");

    await page.emulateMedia({ colorScheme: "dark" });
    await product.show("portal", { url: `${first.url}&next=/endpoints/new`, fullSize: true });
    await frame.getByText("Advanced", { exact: true }).click();
    await eventually("the frame grows to the long form", async () =>
      await height() > 800 &&
      await page.frames()[1]!.evaluate("document.documentElement.scrollHeight <= innerHeight"));
    assert.equal(await scheme(), "light");
    await frame.getByRole("navigation").getByRole("link", { name: "Events", exact: true }).click();
    await eventually("the frame shrinks to the empty list", async () => await height() === 650);

    await call("POST", "/api/v1/auth/app/first/expire-all", {});
    await frame.getByRole("navigation").getByRole("link", { name: "Endpoints" }).click();
    await frame.getByText("This session has expired").waitFor();
  },
);
