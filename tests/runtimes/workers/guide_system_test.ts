/**
 * Follows docs/operate/workers.md from nothing to the first delivery. The real Wrangler builds and checks the Worker, and stops
 * before the upload. That very bundle then runs in workerd, with the settings that Wrangler was given.
 */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { parseEnv } from "node:util";
import { verify } from "../../../mod.ts";
import { hasNode, requireNode } from "../../../tools/test/nodes.ts";
import wrangler from "../../../wrangler.json" with { type: "json" };
import { blocksOf, firstDelivery, program, ROOT } from "../../docs/support/blocks.ts";
import { expecting, makeApi } from "../../e2e/process/support/api.ts";
import { makePlace } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { assertServesAssets } from "../../e2e/process/support/served_assets.ts";
import { eventually } from "../../support/within.ts";
import { spawnWorkerd } from "./support/workerd.ts";

/** The script runs in a scratch folder, and these two in the project. */
const NPX = `#!/bin/sh
here=$PWD; cd "$PROJECT"
case "$2" in
  deno@*) shift 2; exec "$REAL_DENO" "$@" ;;
  wrangler@*) exec "$REAL_NPX" "$1" "$2" "$3" "$4" "$here/$5" --dry-run --outdir "$here/upload" ;;
esac
exit 1
`;

Deno.test("docs/operate/workers.md: Wrangler accepts the Worker, which delivers the first event", {
  ignore: !hasNode(),
}, async () => {
  await using receiver = startReceiver();
  await using place = await makePlace();
  const { folder } = place, port = place.env.PM_PORT!, nodeFolder = dirname(requireNode().path);
  await Deno.mkdir(`${folder}/bin`);
  await Deno.writeTextFile(`${folder}/bin/npx`, NPX, { mode: 0o755 });
  const env = {
    PATH: `${folder}/bin:${nodeFolder}:${Deno.env.get("PATH")}`,
    PROJECT: ROOT,
    REAL_DENO: Deno.execPath(),
    REAL_NPX: `${nodeFolder}/npx`,
    // It then neither reports its use nor looks for a newer version.
    WRANGLER_SEND_METRICS: "false",
    WRANGLER_HIDE_BANNER: "true",
    WRANGLER_LOG_PATH: folder,
  };
  const follow = async (...blocks: string[]) => {
    const options = { cwd: folder, env, stdin: blocks.join("\n"), patienceMs: 300_000 }; // Wrangler may be downloaded
    const ran = await program("sh", ["-eu"], options);
    assert.equal(ran!.code, 0, ran!.text);
    return ran!.stdout;
  };
  const [names, settings, deploy, connection] = (await blocksOf("docs/operate/workers.md")).map(({ code }) =>
    code.replace("https://hooks.example.com/pylota", receiver.url("/in"))
      .replace("https://$API_HOST", `http://127.0.0.1:${port}`)
  );
  const said = await follow(names!, settings!, deploy!);
  assert.match(
    said,
    /env\.ENGINE \(Engine\)[^]*env\.SENDER \(Sender\)[^]*env\.ASSETS[^]*--dry-run: exiting now/,
  );
  assert.doesNotMatch(said, /WARNING/);

  // A dry run writes only the script.
  await Deno.symlink(ROOT + wrangler.assets.directory, `${folder}/upload/assets`);
  const handed = { ...wrangler.vars, ...parseEnv(await Deno.readTextFile(`${folder}/production.env`)) };
  const start = async (more = {}) => {
    const script = `${folder}/upload/worker.js`;
    const workerd = spawnWorkerd({
      script,
      wrangler,
      port,
      folder: `${folder}/run`,
      env: { ...handed, ...more },
    });
    await workerd.says(/Listening on/);
    return workerd;
  };
  {
    await using _asDeployed = await start();
    assert.deepEqual((await expecting(200, makeApi(port, null)("GET", "/health"))).notes, []);
    await expecting(200, makeApi(port, handed.PM_FIRST_KEY)("GET", "/v1/tenants"));
    await assertServesAssets(`http://127.0.0.1:${port}`);
  }
  // Production delivers to public addresses alone, and its keys work nowhere else.
  const localKey = handed.PM_FIRST_KEY.replace("_live_", "_test_");
  await Deno.remove(`${folder}/run`, { recursive: true });
  await Deno.writeTextFile(`${folder}/production.env`, `PM_FIRST_KEY=${localKey}\n`);
  await using _local = await start({
    PM_ENV: "local",
    PM_FIRST_KEY: localKey,
    PM_ALLOWED_TARGETS: receiver.target,
  });
  const responses = await follow(names!, connection!, await firstDelivery());
  const [[id], [secret]] = [/evt_\w+/.exec(responses)!, /whsec_[^"]+/.exec(responses)!];
  const { headers, body } = await eventually("it arrives", () => receiver.arrivals[0]);
  assert.equal(verify(secret, headers, body).id, id);
});
