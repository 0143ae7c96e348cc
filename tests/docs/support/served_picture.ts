import assert from "node:assert/strict";
import { within } from "../../support/within.ts";

/** Checks that a bundled service serves a picture byte for byte. */
export async function assertServesPicture(origin: string): Promise<void> {
  const path = "/docs/images/console-resend.webp";
  const response = await within("the picture is served", fetch(origin + path));
  assert.equal(response.headers.get("content-type"), "image/webp");
  assert.deepEqual(await response.bytes(), await Deno.readFile(new URL(`../../..${path}`, import.meta.url)));
}
