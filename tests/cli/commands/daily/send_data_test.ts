/** `send` refuses data that cannot be what the user means, before it calls the service. */
import assert from "node:assert/strict";
import { readBytes } from "../../../../cli/files/read_file.ts";
import { inFolder } from "../../../support/folder.ts";
import { terminalFor } from "./support.ts";

Deno.test("send: a file that no event can hold is refused by its size, and is not read to its end", () =>
  inFolder(async (folder) => {
    await using service = terminalFor(() => assert.fail("nothing is sent"), "k");
    const file = `${folder}/large.json`;
    await Deno.writeTextFile(file, '{"text":"');
    // Larger than any string or buffer, and sparse, so it takes no space.
    await Deno.truncate(file, 2 ** 34);
    for (const data of [`@${file}`, `--file ${file}`, `{} --payload-version old=@${file}`]) {
      const { code, err } = await service.run(`send acme order.paid ${data}`);
      assert.equal(code, 1);
      assert.match(err, /large\.json: it is too large, because an event holds at most 512 KiB/);
    }
    await Deno.truncate(file, 9);
    assert.equal((await readBytes(file, { bytes: 9, reason: "", fix: "" })).length, 9);
  }));

Deno.test("send: JSON that was encoded twice is refused, from the command line and from a file", () =>
  inFolder(async (folder) => {
    await using service = terminalFor(() => assert.fail("nothing is sent"), "k");
    const twice = JSON.stringify('{"id":1}'), file = `${folder}/data.json`;
    await Deno.writeTextFile(file, `${JSON.stringify(" [1]")}\n`);
    const cases: [text: string, code: number][] = [
      [`send acme order.paid ${twice}`, 2],
      [`send acme order.paid {} --payload-version old=${twice}`, 2],
      [`send acme order.paid @${file}`, 1],
      [`endpoints test whk_01K6F5CYZG0000000000000000 --data ${twice}`, 2],
    ];
    for (const [text, expected] of cases) {
      const { code, err } = await service.run(text);
      assert.equal(code, expected, text);
      assert.match(err, /is a string that holds JSON/);
    }
  }));
