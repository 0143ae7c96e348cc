/** The command line of `pylota-webhooks import svix`. */
import assert from "node:assert/strict";
import { Line } from "../../../cli/command.ts";
import { readLine } from "../../../cli/read_line.ts";
import { importCommand } from "../../../cli/import/command.ts";
import type { ProcessHost } from "../../../service/host.ts";
import { MockSvix, TOKEN } from "./mock_svix.ts";

Deno.test("pmail import svix: no default URL or token, no import into itself, no token in an error", async () => {
  await using svix = new MockSvix();
  const host = { env: () => ({ PYLOTA_URL: svix.url, PYLOTA_KEY: TOKEN }) } as unknown as ProcessHost;
  const token = `testsk_${"hidden".repeat(6)}.eu`;
  const cases: [words: string[], message: RegExp][] = [
    [["--token", token], /--url is needed/],
    [["--url", svix.url], /--token-env is needed/],
    [["--url", svix.url, token], /takes no argument/],
    [["--url", svix.url, "--token-file", token], /no such file/],
    [["--url", svix.url, "--token-env", token], /name of a variable/],
    [["--url", `${svix.url}/api/v1`, "--token", token], /same service/],
  ];
  for (const [words, expected] of cases) {
    await assert.rejects(async () => {
      const { values, args } = readLine(importCommand, words);
      await importCommand.run(new Line(values, args, host));
    }, ({ message }: Error) => expected.test(message) && !message.includes("hidden"));
  }
  assert.deepEqual(svix.requests, []);
});
