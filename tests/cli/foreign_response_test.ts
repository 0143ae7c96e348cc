/** A command takes no other server's response for the service's. */
import assert from "node:assert/strict";
import { openApi } from "../../cli/api.ts";
import { RemoteService } from "../../cli/remote_service.ts";
import { lineWith } from "../support/command_line.ts";
import { inFolder } from "../support/folder.ts";
import { runLine } from "./commands/daily/support.ts";

const ENDPOINT = "whk_01K6F5CYZG0000000000000000";
const RESPONSES: Record<string, () => Response> = {
  "an empty 200": () => new Response(""),
  "a 204": () => new Response(null, { status: 204 }),
  "a page": () => new Response("<h1>Welcome</h1>"),
  "plausible JSON with another request id": () =>
    Response.json({ environment: "production", data: [{}], requests: [], next_cursor: null }, {
      headers: { "request-id": "4f1c" },
    }),
  "another API's error": () => Response.json({ error: { code: 404, message: "No." } }, { status: 404 }),
};

Deno.test("command: a response without the service's Request-Id ends with 1, and says to check the URL", () =>
  inFolder(async (folder) => {
    await Deno.writeTextFile(`${folder}/types.json`, '{"types":{"a":{}}}');
    for (const [what, respond] of Object.entries(RESPONSES)) {
      await using other = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, respond);
      const url = `http://127.0.0.1:${other.addr.port}`;
      const env = { PYLOTA_URL: url, PYLOTA_KEY: "k", PM_TRANSFER_KEY: "k".repeat(44) };
      const lines = [
        `endpoints delete ${ENDPOINT} --yes`,
        "send acme order.paid {}",
        "status --service",
        "events show evt_1",
        "events list --format jsonl",
        `types push ${folder}/types.json`,
        `config apply ${folder}/types.json`,
        `listen ${url} --tenant acme`,
        `store freeze --store api+${url}`,
        `store copy --from api+${url} --to ${folder}/copy.db`,
      ];
      for (const text of lines) {
        const { code, out, err } = await runLine(env, text);
        assert.deepEqual([code, out], [1, ""], `${text} with ${what}`);
        assert.match(err, /Check the URL/, `${text} with ${what}`);
        assert.doesNotMatch(err, /production|undefined/);
      }
      const doctor = await runLine(env, "doctor --api");
      assert.deepEqual([doctor.code, /Check the URL/.test(doctor.out)], [1, true], doctor.out);
      const relayed = new RemoteService(openApi(lineWith(env), null));
      await assert.rejects(relayed.send(["{}"], { after: null, issued: () => assert.fail("a receipt") }), {
        code: "unexpected_answer",
      });
    }
  }));
