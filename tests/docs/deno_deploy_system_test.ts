/**
 * Follows docs/operate/deno-deploy.md from nothing to the first delivered event, and off the platform. What only Deno Deploy can do is written down
 * and checked; the service that it would start is started on the platform of the tests, with the settings that were
 * handed to it.
 */
import assert from "node:assert/strict";
import { parseEnv } from "node:util";
import { verify } from "../../mod.ts";
import { hasNode } from "../../tools/test/nodes.ts";
import { expecting, makeApi } from "../e2e/process/support/api.ts";
import { type Env, makePlace, type Place, startService } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { startKvConnect } from "../support/kv_connect/server.ts";
import { Platform } from "../support/platform/platform.ts";
import { whyNoPostgres } from "../support/postgres.ts";
import { sharedPostgres } from "../support/shared_postgres.ts";
import { eventually } from "../support/within.ts";
import { blocksOf, firstDelivery, program, ROOT } from "./support/blocks.ts";

/** `deno`, but for `deno deploy`, which talks to the platform. */
const DENO = `#!/bin/sh
[ "$1" = deploy ] || { cd "$PROJECT" && exec "$REAL_DENO" "$@"; }
echo "$*" >> "$ASKED"
`;

Deno.test("docs/operate/deno-deploy.md: from nothing to the first delivered event, then to Node", async (t) => {
  await using receiver = startReceiver();
  await using place = await makePlace();
  await using store = startKvConnect();
  const settings: Env = { PM_ALLOWED_TARGETS: receiver.target };
  await using platform = new Platform({ store, env: settings });
  const blocks = (await blocksOf("docs/operate/deno-deploy.md")).map(({ code }) =>
    // Production delivers to public addresses alone.
    code.replaceAll("PM_ENV=production", "PM_ENV=local")
      .replace("https://hooks.example.com/pylota", receiver.url("/in"))
      .replace("https://$APP.$ORG.deno.net", `http://127.0.0.1:${platform.port}`)
  );
  const deployed = blocks.indexOf("deno deploy --prod\n");
  const [names, connection] = [blocks[0]!, blocks[deployed + 1]!];

  await follow(place, blocks.slice(0, deployed + 1));
  const asked = (await Deno.readTextFile(`${place.folder}/asked`)).trim().split("\n");
  assert.match(asked.shift()!, /^deploy create --org acme --app acme-webhooks .*--region us .*main\.ts/);
  assert.deepEqual(asked, [
    "deploy database provision acme-webhooks-kv --kind denokv",
    "deploy database assign acme-webhooks-kv",
    "deploy env load production.env",
    "deploy --prod",
  ]);

  const handed = await Deno.readTextFile(`${place.folder}/production.env`);
  const lines = [...handed.matchAll(/^(\w+)=(.+)$/gm)];
  assert.equal(lines.length, 6, handed);
  for (const [, name, value] of lines) settings[name!] = value!;

  const said = await follow(place, [names, connection, await firstDelivery()]);
  const [[event_id], [secret]] = [/evt_\w+/.exec(said)!, /whsec_[^"]+/.exec(said)!];
  const [arrival] = await eventually("it arrives", () => receiver.arrivals.length > 0 && receiver.arrivals);
  assert.equal(verify(secret, arrival!.headers, arrival!.body).id, event_id);

  const ignore = whyNoPostgres !== null || !hasNode();
  await t.step({
    name: "moved to PostgreSQL, it keeps its key, its signing secret and a pending event",
    ignore,
    async fn() {
      const ids = { tenant: /ten_\w+/.exec(said)![0], webhook: /whk_\w+/.exec(said)![0] };
      const deployed = makeApi(String(platform.port), settings.PM_FIRST_KEY!);
      await expecting(200, deployed("PATCH", `/v1/webhooks/${ids.webhook}`, { paused: true }));
      const event = { tenant: ids.tenant, type: "order.paid", data: { order_id: "pending" } };
      await expecting(201, deployed("POST", "/v1/events", event));

      const database = (await sharedPostgres()).url();
      const [names, stop, copy, configure] = blocks.slice(-4).map((code) =>
        code.replace(/https:\S+connect/, store.url).replace("ddo_TOKEN", store.env.DENO_KV_ACCESS_TOKEN!)
          .replace(/postgres:\S+/, database)
      );
      await Deno.writeTextFile(`${place.folder}/main.ts`, "the service");
      await follow(place, [stop!]);
      assert.equal(await Deno.readTextFile(`${place.folder}/main.ts`), "the service");
      await Promise.all(platform.instances.map((instance) => instance.stop())); // as a new revision does
      assert.match(await follow(place, [names!, copy!, configure!]), /read back and compared/);

      const { PM_PORT } = place.env, moved = parseEnv(await Deno.readTextFile(`${place.folder}/.env`)) as Env;
      const env = { ...moved, PM_PORT: PM_PORT!, PM_ALLOWED_TARGETS: receiver.target };
      await using _service = await startService(env, { runtime: "node" });
      const call = makeApi(PM_PORT!, settings.PM_FIRST_KEY!);
      await expecting(200, call("PATCH", `/v1/webhooks/${ids.webhook}`, { paused: false }));
      const { headers, body } = await eventually(
        "it arrives",
        () => receiver.arrivals.find(({ body }) => body.includes("pending")),
      );
      verify(secret, headers, body);
      assert.deepEqual(JSON.parse(body).data, event.data);
    },
  });
});

/** Runs the blocks as one script and answers with what it said. */
async function follow({ folder }: Place, blocks: string[]): Promise<string> {
  const bin = `${folder}/bin`;
  await Deno.mkdir(bin, { recursive: true });
  await Deno.writeTextFile(`${bin}/deno`, DENO, { mode: 0o755 });
  const env = {
    PATH: `${bin}:${Deno.env.get("PATH")}`,
    PROJECT: ROOT,
    REAL_DENO: Deno.execPath(),
    ASKED: `${folder}/asked`,
  };
  const ran = await program("sh", ["-eu"], { cwd: folder, env, stdin: blocks.join("\n") });
  assert.equal(ran!.code, 0, ran!.text);
  return ran!.stdout;
}
