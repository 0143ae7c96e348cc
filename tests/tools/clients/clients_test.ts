/** The parts of the client libraries that are made from the route table. */
import assert from "node:assert/strict";
import { clientFiles } from "../../../tools/clients.ts";

Deno.test("clients: the generated files are those of the present route table", async () => {
  for (const [path, text] of Object.entries(await clientFiles())) {
    const written = await Deno.readTextFile(new URL(`../../../${path}`, import.meta.url));
    assert.ok(written === text, `${path} is out of date: run \`deno task clients\``);
  }
});
