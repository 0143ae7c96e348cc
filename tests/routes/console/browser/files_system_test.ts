/** Files that are loaded into a form's fields. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { eventually } from "../../../support/within.ts";
import { withPage } from "./page.ts";
import { inBrowser, signIn } from "./support.ts";

const EXAMPLE = '{"city":"Zürich"}';
const LOGO = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 2"><title>Café</title></svg>';
const utf16 = (text: string): Buffer => Buffer.from(`\ufeff${text}`, "utf16le");

inBrowser(
  "file fields: a file is read exactly, or refused with the field left as it was",
  async (browser, served) => {
    await withPage(browser, {}, async (page) => {
      /** @param expected null if the file is refused */
      async function load(id: string, buffer: Buffer, expected: string | null): Promise<void> {
        const field = page.locator(`#${id}`), name = `file-${buffer.length}`;
        const mimeType = id === "logo" ? "image/svg+xml" : "application/json";
        await field.fill("typed");
        await page.locator(`[data-file-for=${id}]`).setInputFiles({ name, mimeType, buffer });
        if (expected === null) await page.getByRole("alert").getByText(name).waitFor();
        await eventually(name, async () => await field.inputValue() === (expected ?? "typed"));
        assert.equal(await page.getByRole("alert").count(), expected === null ? 1 : 0);
      }
      await signIn(page, served.origin, served.key);
      await page.goto(`${served.origin}/console/platform/event-types/new`);
      for (const text of [EXAMPLE, ""]) await load("example", Buffer.from(text, "latin1"), null);
      for (const bytes of [utf16(EXAMPLE), Buffer.from("{}", "utf16le")]) await load("example", bytes, null);
      await load("example", Buffer.from(`\ufeff${EXAMPLE}`), EXAMPLE);
      await page.goto(`${served.origin}/console/platform/portal`);
      await load("logo", Buffer.from(LOGO, "latin1"), null);
      await load("logo", utf16(LOGO), `data:image/svg+xml;base64,${utf16(LOGO).toString("base64")}`);
      await page.getByLabel("Name", { exact: true }).fill("Northwind");
      await page.getByRole("button", { name: "Save branding" }).click();
      await page.locator("#branding .note.ok").waitFor();
    });
  },
);
