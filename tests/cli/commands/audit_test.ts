import assert from "node:assert/strict";
import { FIRST_KEY } from "../../e2e/process/support/process.ts";
import { hosted } from "../../support/hosted.ts";
import { runLine } from "./daily/support.ts";

Deno.test("audit list: --endpoint selects one endpoint's entries", async () => {
  await using h = await hosted({ PM_ALLOWED_TARGETS: "127.0.0.1:9" });
  const shell = { PYLOTA_URL: `http://127.0.0.1:${h.env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const json = async (text) => JSON.parse((await runLine(shell, `${text} --json`)).out);
  const { id } = await json("endpoints create --all-tenants --url http://127.0.0.1:9/a");
  await json("endpoints create --all-tenants --url http://127.0.0.1:9/b");
  assert.deepEqual((await json(`audit list --endpoint ${id}`)).data.map(({ subject }) => subject), [id]);
});
