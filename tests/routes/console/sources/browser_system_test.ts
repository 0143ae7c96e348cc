/** A source in Chromium, from its form to the curl command of an attempt. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { createHmac } from "node:crypto";
import { runProgram } from "../../../support/within.ts";
import { faults, withPage } from "../browser/page.ts";
import { inBrowser, signIn } from "../browser/support.ts";

const BODIES = {
  "application/x-www-form-urlencoded": Buffer.from("text=it's+paid&n=%31"),
  "application/x-binary": Buffer.from([65, 255, 0, 13, 10, 66]),
};

inBrowser(
  "console sources in Chromium: the pages fit, and curl repeats a form and a binary body",
  (browser, served) =>
    withPage(browser, {}, async (page) => {
      const { origin, requests } = served, wrong: string[] = [];
      const look = async (name: string, path?: string): Promise<void> => {
        await (path ? page.goto(new URL(path, origin).href) : page.waitForLoadState());
        wrong.push(...await faults(page, `source ${name}`, [["dark", 390], ["light", 1366]]));
      };
      await signIn(page, origin, served.key);
      await look("empty", `/console/${served.seeded.birch.id}/sources`);
      await page.getByRole("link", { name: "Add source" }).click();
      await page.locator("#name").fill("github");
      await page.locator("#provider").selectOption("github");
      await page.locator("#url").fill(`${served.receiver}/github`);
      await page.getByText("Fields for the provider").click();
      await look("add");
      await page.getByRole("button", { name: "Add source" }).click();
      const url = await page.locator("#source-url").innerText(), source = page.url();
      await look("new");
      await page.getByRole("link", { name: "Set secrets" }).click();
      await page.locator("#secrets_0").fill("secret");
      await look("secrets");
      await page.getByRole("button", { name: "Set secrets" }).click();
      await page.getByText("One is set").waitFor();
      const endpoint = (await page.getByRole("link", { name: served.receiver }).getAttribute("href"))!;
      let event = "";
      for (const [type, body] of Object.entries(BODIES)) {
        const delivery = crypto.randomUUID();
        for (const secret of ["wrong", "secret", "secret"]) {
          const headers = {
            "content-type": type,
            "x-github-event": "push",
            "x-acme-region": "eu",
            "x-forwarded-user": "nobody",
            "x-github-delivery": delivery,
            "x-hub-signature-256": `sha256=${createHmac("sha256", secret).update(body).digest("hex")}`,
          };
          event = (await (await fetch(url, { method: "POST", headers, body })).json()).id;
        }
        await page.goto(`${origin}/console/events/${event}`);
        await page.locator("#deliveries [data-status=delivered]").waitFor();
        await look(type, `${endpoint}?event=${event}#detail`);
        requests.length = 0;
        await runProgram("sh", ["-c", `${await page.locator("#curl").textContent()} --silent --fail`]);
        assert.deepEqual(
          requests.map((
            { headers, body },
          ) => [headers["content-type"], Number(headers["content-length"]), body]),
          [[type, body.length, body.toString()]],
        );
      }
      await look("page", source);
      await (await fetch(url, { method: "POST", body: "{}" })).body?.cancel();
      await look("refusing", source);
      await look("add own", "/console/platform/sources/new");
      await page.locator("#provider").selectOption("notion");
      await page.getByRole("button", { name: "Add source" }).click();
      const offer = {
        method: "POST",
        body: JSON.stringify({ verification_token: `secret_${"t".repeat(43)}` }),
      };
      await (await fetch(await page.locator("#source-url").innerText(), offer)).body?.cancel();
      await page.reload();
      await look("handshake");
      await page.getByRole("link", { name: "Set secrets" }).click();
      await page.locator("#offered-secret").waitFor();
      await look("offered secret");
      await page.locator("#secrets_1").fill('"quoted"');
      await page.getByRole("button", { name: "Set secrets" }).click();
      await page.locator("#secrets_1-error").waitFor();
      await look("quoted secret");
      await page.locator("#secrets_0").fill("first");
      await page.locator("#secrets_1").fill("second");
      await page.getByRole("button", { name: "Set secrets" }).click();
      await page.getByText("Two are set").waitFor();
      await look("event", `/console/events/${event}`);
      for (const name of ["headers", "rotate-url", "delete"]) await look(name, `${source}/${name}`);
      for (const name of ["setup", "test", "settings/events"]) await look(name, `${endpoint}/${name}`);
      for (const name of ["/sources", "/events/rejected", "/audit", ""]) {
        await look(name || "dashboard", `/console/platform${name}`);
      }
      assert.deepEqual(wrong, []);
    }),
);
