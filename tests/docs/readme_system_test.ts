/** Runs the README's own commands. Its first one is the first of each quick start: see `start_system_test.ts`. */
import assert from "node:assert/strict";
import { makePlace } from "../process/support/process.ts";
import { freePort } from "../support/free_port.ts";
import { eventually } from "../support/within.ts";
import { program, ROOT } from "./support/blocks.ts";
import { commandsOf, NPX } from "./support/readme.ts";
import { end, shell } from "./support/terminal.ts";

Deno.test("README: the commands of 'Run it' make a key that the service then knows", async () => {
  await using place = await makePlace();
  const port = String(freePort());
  const lines = (await commandsOf("Run it")).map((line) =>
    line.replace("./data/pm.db", `${place.folder}/pm.db`).replace("PM_PORT=8000", `PM_PORT=${port}`).replace(
      NPX,
      `${Deno.execPath()} `,
    )
  );
  assert.equal(lines.length, 3);
  const [settings, pmail, start] = lines as [string, string, string];
  const made = await program("sh", ["-euc", `${settings}\n${pmail}`]);
  assert.equal(made!.code, 0, made!.text);
  const { secret } = JSON.parse(made!.stdout);
  const env = Object.fromEntries(
    settings.replace("export ", "").split(" ").map((pair) => pair.split("=") as [string, string]),
  );
  const service = shell(start, ROOT, env);
  try {
    const answer = await eventually("the key is known", async () => {
      assert.ok(!service.ended, service.output);
      return await fetch(`http://127.0.0.1:${port}/v1/tenants`, {
        headers: { authorization: `Bearer ${secret}` },
      })
        .catch(() => null);
    });
    assert.equal(answer.status, 200, await answer.text());
    assert.ok((await fetch(`http://127.0.0.1:${port}/docs`).then((r) => r.text())).includes("Documentation"));
  } finally {
    assert.equal((await end(service, "SIGTERM")).code, 0, service.output);
  }
});

/** Tasks that would start this very test, or that take minutes. `.ci/run` runs the first three. */
const NOT_RUN_HERE = new Set(["check", "test", "test:system", "test:long", "bench"]);
/** Has a test of its own, which runs the task. */
const RUN_ELSEWHERE = new Set(["demo"]);

Deno.test("README: the short commands of 'Test' do what they say, the long ones are named", async () => {
  for (const line of await commandsOf("Test")) {
    const task = /task (\S+)/.exec(line)![1]!;
    if (NOT_RUN_HERE.has(task) || RUN_ELSEWHERE.has(task)) continue;
    // The simulation's own tests run the many seeds.
    const short = line.replace(NPX, `${Deno.execPath()} `).replace(/--seeds \d+/, "--seeds 2");
    const ran = await program("sh", ["-c", short]);
    assert.equal(ran!.code, 0, `${line}\n${ran!.text}`);
  }
});
