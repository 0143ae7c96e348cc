/** `pylota-webhooks events search` against a local server. */
import assert from "node:assert/strict";
import { Line } from "../../../cli/command.ts";
import { readLine } from "../../../cli/read_line.ts";
import { eventListCommands } from "../../../cli/commands/lists/events.ts";
import { asService } from "../../support/command_line.ts";

Deno.test("pmail events search: it joins unquoted words, and advises when they find nothing", async () => {
  const asked: (string | null)[] = [], notices: string[] = [];
  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, ({ url }) => {
    if (url.endsWith("/health")) return asService(Response.json({}));
    asked.push(new URL(url).searchParams.get("q"));
    const search = { method: "text", complete: true, scanned: 3, searched_back_to: null };
    return asService(Response.json({ data: [], next_cursor: null, search }));
  });
  const command = eventListCommands.find(({ name }) => name === "events search")!;
  const { values, args } = readLine(command, ["order", "--limit", "5", "1001"]);
  const env = { PYLOTA_URL: `http://127.0.0.1:${server.addr.port}`, PYLOTA_KEY: "pmk_test_x" };
  const line = new Line(values, args, { env: () => env } as never);
  await command.run(Object.assign(line, { answer() {}, notice: (text: string) => void notices.push(text) }));
  assert.deepEqual(asked, ["order 1001"]);
  assert.deepEqual(notices.slice(1), ["Every word must match.", "Search for 1001 alone: events search 1001"]);
  assert.throws(() => readLine(command, []), /takes QUERY/);
});
