/** Deleting a tenant in Chromium. */
import { showing, withPage } from "./page.ts";
import { inBrowser, signIn } from "./support.ts";

inBrowser("console in Chromium: a tenant is deleted after its name is typed", async (browser, served) => {
  const { id, name } = served.seeded.acme;
  await withPage(browser, {}, async (page) => {
    const shows = showing(page, "delete-tenant");
    await signIn(page, served.origin, served.key);
    await page.goto(`${served.origin}/console/${id}/settings`);
    await shows("Delete tenant", "settings");
    await page.getByRole("link", { name: "Delete tenant" }).click();
    await shows("This cannot be undone", "confirm");
    await page.getByLabel("The tenant's name").fill(name);
    await page.getByRole("button", { name: "Delete tenant" }).click();
    await shows("The tenant is deleted", "running");
  });
});
