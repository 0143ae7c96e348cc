/**
 * Every code block that people read runs in a test, or says why it cannot. Those marked `run` are run here: those of a
 * file and a language one after another, against a running service.
 */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../e2e/process/support/api.ts";
import { makePlace, platformKey, startService } from "../e2e/process/support/process.ts";
import { startReceiver } from "../e2e/process/support/receiver.ts";
import { linkProjectInto } from "../support/clone.ts";
import { needsPython, PYTHON } from "../support/python.ts";
import { type Block, blocksOf, program, ROOT } from "./support/blocks.ts";
import { pathWithCommand } from "./support/installed.ts";

/** Pages for people. */
async function pages(): Promise<string[]> {
  const found = (await program("git", ["ls-files", "*.md"]))!.stdout.trim().split("\n");
  return found.filter((path) => !path.startsWith("tests/"));
}

Deno.test("docs: every code block runs in a test, or says why it cannot", async () => {
  for (const path of await pages()) {
    for (const { at, language, mark, code } of await blocksOf(path)) {
      const test = /^in (\S+_test\.ts)$/.exec(mark)?.[1];
      if (test !== undefined) await Deno.stat(ROOT + test);
      else if (mark === "" && language === "text") continue;
      else if (language === "json") JSON.parse(code);
      else {assert.match(
          mark,
          /^run$|^cannot run: \S.{9,}/,
          `${at}: say what becomes of it (tests/docs/support/blocks.ts)`,
        );}
    }
  }
});

/** A language's file, and what runs it. A library is imported by its published name. */
const LANGUAGES: Readonly<Record<string, { file: string; command: [string, ...string[]] }>> = {
  sh: { file: "blocks.sh", command: ["sh", "-eu"] },
  ts: {
    file: "blocks.ts",
    command: [Deno.execPath(), "run", "--check", "--quiet", "--allow-env", "--allow-net"],
  },
  js: { file: "blocks.js", command: [Deno.execPath(), "run", "--quiet", "--allow-env", "--allow-net"] },
  python: { file: "blocks.py", command: [PYTHON] },
};

/** The guides' example of an endpoint. The service would resolve and dial it, so the test's receiver takes its place. */
const OUTSIDE = "https://hooks.example.com/in";

Deno.test("docs: the blocks marked run do what they say", async (t) => {
  await using receiver = startReceiver();
  await using place = await makePlace({ PM_ALLOWED_TARGETS: receiver.target });
  const key = await platformKey(place.env);
  await using _service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, key), url = `http://127.0.0.1:${place.env.PM_PORT}`;
  const cwd = `${place.folder}/project`, backups = `${place.folder}/backups`;
  await linkProjectInto(cwd);
  await Deno.mkdir(backups);
  await expecting(201, call("PUT", "/v1/tenants/customer_42", { name: "Customer 42" }));
  const type = { schema: { type: "object" }, example: {} };
  await expecting(201, call("PUT", "/v1/event-types/order.paid", type));
  const endpoint = { url: receiver.url("/in"), events: ["*"] };
  const webhook = await expecting(201, call("POST", "/v1/tenants/customer_42/webhooks", endpoint));
  const env = {
    ...place.env,
    PYLOTA_URL: url,
    PYLOTA_KEY: key,
    PATH: await pathWithCommand(place.folder),
    BACKUPS: backups,
    ENDPOINT: webhook.id,
    PYTHONPATH: `${ROOT}clients/python`,
  };

  for (const path of await pages()) {
    const all = await blocksOf(path);
    for (const { language, mark, code } of all) {
      if (language === "json" && mark !== "") await Deno.writeTextFile(`${cwd}/${mark}`, code);
    }
    const running = all.filter(({ mark }) => mark === "run");
    for (const [language, same] of Map.groupBy(running, ({ language }) => language)) {
      const title = `${path}: ${language}`;
      const fn = async () => {
        const { file, command: [name, ...args] } = LANGUAGES[language]!;
        await Deno.writeTextFile(
          `${cwd}/${file}`,
          same.map(textOf).join("\n").replaceAll(OUTSIDE, endpoint.url),
        );
        const ran = await program(name, [...args, file], { cwd, env });
        assert.equal(ran!.code, 0, `${same.map(({ at }) => at).join(", ")}\n${ran!.text}`);
      };
      await t.step({ ...language === "python" ? needsPython(title) : { name: title }, fn });
    }
  }
});

const textOf = ({ code }: Block): string =>
  code.replace('from "pylota"', 'from "./clients/js/index.js"').replace(
    'from "@pylota/webhooks"',
    'from "./mod.ts"',
  );
