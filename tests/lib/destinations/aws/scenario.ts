/** Every kind with a `destination` against its real server. A kind without a file in this folder fails here. */
import assert from "node:assert/strict";
import { DESTINATION_KINDS } from "../../../../lib/destinations/kinds.ts";
import { makeApi } from "../../../e2e/process/support/api.ts";
import { type Env, FIRST_KEY, makePlace, type Process } from "../../../e2e/process/support/process.ts";
import { inFolder } from "../../../support/folder.ts";
import { startServers } from "./servers.ts";
import type { Stage } from "./stage.ts";

export const checkAwsKinds = (
  t: Deno.TestContext,
  start: (env: Env) => Promise<Process>,
  runsOwnCode = true,
): Promise<void> =>
  inFolder(async (folder) => {
    await using servers = await startServers(folder);
    const { moto, minio } = servers;
    await using place = await makePlace({
      PM_ALLOWED_TARGETS: [moto, minio].map(({ url }) => new URL(url).host).join(),
      PM_REQUESTS_PER_MINUTE: "0",
      PM_LOG: "debug",
      // These would let every wrong key succeed, if the service ever used its host's credentials.
      AWS_ACCESS_KEY_ID: moto.key.access_key_id,
      AWS_SECRET_ACCESS_KEY: moto.key.secret_access_key,
    });
    await using service = await start(place.env);
    const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
    for (const [name, { configuration }] of Object.entries(DESTINATION_KINDS)) {
      if (configuration === undefined) continue;
      const stage: Stage = {
        call,
        moto,
        minio,
        runsOwnCode,
        step: (step, body) => t.step(`${name}: ${step}`, body),
      };
      await (await import(`./${name}.ts`)).default(stage);
    }
    for (const { key } of [moto, minio]) assert.ok(!service.output.includes(key.secret_access_key), "P1");
  });
