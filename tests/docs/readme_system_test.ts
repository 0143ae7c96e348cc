/**
 * Runs the README's own commands: three of them lead from a clone to a verified webhook, and are timed.
 * Others run the service for good.
 */
import assert from "node:assert/strict";
import config from "../../deno.json" with { type: "json" };
import { makePlace } from "../process/support/process.ts";
import { freePort } from "../support/free_port.ts";
import { eventually } from "../support/within.ts";
import { blocksOf, program, ROOT } from "./support/blocks.ts";
import { end, NPX, shell, startClone } from "./support/terminal.ts";

const CLONE_TO_WEBHOOK_MS = 120_000;
/** Tasks in README commands that are not run here: they take longer than a test may, or are this very run. */
const NOT_RUN_HERE = new Set(["test", "check", "bench"]);

/** The commands in the code blocks of a section, without their comments. */
async function commandsOf(section: string): Promise<string[]> {
  const text = await Deno.readTextFile(`${ROOT}README.md`);
  const from = text.split("\n").indexOf(`## ${section}`) + 1;
  const lines = text.split("\n"), to = lines.findIndex((line, i) => i >= from && line.startsWith("## "));
  const inside = (await blocksOf("README.md")).filter(({ at, language }) => {
    const line = Number(at.split(":")[1]);
    return language === "sh" && line > from && (to < 0 || line <= to);
  });
  return inside.flatMap(({ code }) => code.replace(/\\\n\s*/g, "").split("\n"))
    .map((line) => line.replace(/\s+#.*$/, "").trim()).filter((line) => line !== "");
}

Deno.test("README: every task it names is there, and every version of Deno is the one", async () => {
  const versions = new Set<string>();
  for (const { code } of (await blocksOf("README.md")).filter(({ language }) => language === "sh")) {
    for (const line of code.split("\n")) {
      const version = NPX.exec(line)?.[1];
      if (version !== undefined) versions.add(version);
      const task = /deno\S* task (\S+)/.exec(line)?.[1];
      if (task !== undefined) assert.ok(task in config.tasks, line);
    }
  }
  assert.deepEqual([...versions], [Deno.version.deno]);
});

Deno.test("README: from clone to a verified webhook in three commands under two minutes", async () => {
  await using place = await makePlace();
  const [dev] = await commandsOf("The first webhook");
  assert.match(dev!, /^npx -y deno@\S+ task dev$/);
  const at = performance.now();

  // 1: git clone. 2: the README's line, as it stands there
  await using service = await startClone(place, dev!, CLONE_TO_WEBHOOK_MS);
  const curl = /^curl .*$/m.exec(service.greeting)![0];

  // 3: the line it prints
  const caused = await program("sh", ["-c", curl]);
  assert.equal(caused!.code, 0, caused!.text);
  const { id } = JSON.parse(caused!.stdout).event;
  await eventually("the delivery is there, verified", async () => {
    const response = await fetch(`${service.url}/dev/receiver`, {
      headers: { accept: "application/json" },
    });
    const { data } = await response.json();
    return data.some((row: { webhook_id: string; verified: boolean }) =>
      row.webhook_id === id && row.verified
    );
  });
  const ms = Math.round(performance.now() - at);
  assert.ok(ms < CLONE_TO_WEBHOOK_MS, `${ms} ms`);
  console.log({ clone_to_verified_webhook_ms: ms });
});

Deno.test("README: the commands of 'Run it' make a key that the service then knows", async () => {
  await using place = await makePlace();
  const port = String(freePort());
  const lines = (await commandsOf("Run it")).map((line) =>
    line.replace("./data/pm.db", `${place.folder}/pm.db`).replace("8000", port).replace(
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

Deno.test("README: the short commands of 'Test' do what they say, the long ones are named", async () => {
  for (const line of await commandsOf("Test")) {
    const task = /task (\S+)/.exec(line)![1]!;
    if (NOT_RUN_HERE.has(task)) continue;
    const ran = await program("sh", ["-c", line.replace(NPX, `${Deno.execPath()} `)]);
    assert.equal(ran!.code, 0, `${line}\n${ran!.text}`);
  }
});

Deno.test("README: it is short, and its links to files lead somewhere", async () => {
  const text = await Deno.readTextFile(`${ROOT}README.md`);
  assert.ok(text.split("\n").length <= 121, "at most 120 lines: the rest belongs into the guides");
  for (const [, href] of text.matchAll(/\]\(([^)\s]+)\)/g)) {
    if (!href!.startsWith("https://")) await Deno.stat(`${ROOT}${href!.split("#")[0]}`);
  }
});
