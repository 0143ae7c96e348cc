/** A variable of an env file is judged when a command uses it, and only then. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import type { Json } from "../routes/api/support.ts";
import { inFolder } from "../support/folder.ts";
import { type Output, runLine, terminalFor } from "./commands/daily/support.ts";

const UPDATE = "endpoints update whk_01K6ZZZZZZZZZZZZZZZZZZZZZZ";
const PEM = "-----BEGIN KEY-----\nhunter2\nAB==\n-----END KEY-----";

async function run(
  lines: string | Uint8Array,
  text = `${UPDATE} --bearer-token-env PYLOTA_T`,
  shell = {},
): Promise<Output & { sent: Json[] }> {
  const sent: Json[] = [];
  await using service = terminalFor(async (request) => {
    if (request.method !== "GET") sent.push(await request.json());
    return Response.json({ events: [], enabled: true });
  }, "");
  let output!: Output;
  await inFolder(async (folder) => {
    await Deno.writeFile(
      `${folder}/a.env`,
      Buffer.concat([Buffer.from("hunter2=x\n"), Buffer.from(lines as string)]),
    );
    await Deno.writeTextFile(
      `${folder}/c.yaml`,
      `endpoints:\n  crm:\n    url: ${service.url}\n    events: ["*"]\n    secret: \${PYLOTA_T}\n`,
    );
    const words = text.replace("CONFIG", `${folder}/c.yaml`).replace("URL", service.url);
    output = await runLine(
      { PYLOTA_URL: service.url, PYLOTA_KEY: "k", ...shell },
      `${words} --env-file ${folder}/a.env`,
    );
  });
  assert.doesNotMatch(output.err, /hunter2/i);
  return { ...output, err: output.err.replace(/^Service: .*\n/m, ""), sent };
}

Deno.test("env file: a used secret that would be misread is refused with its line", async () => {
  const faults: [RegExp, string[]][] = [
    [/holds a \$ sub/, ["${HUNTER2}", "${HUNTER2:-a}", "$(cat hunter2)", '"$HUNTER2"', "a$hunter2"]],
    [/holds a \$ sub/, ["Bearer $HUNTER2", "${{ secrets.HUNTER2 }}", "%HUNTER2%", "$env:hunter2"]],
    [/quotes of the wrong kind/, ["“hunter2”"]],
    [/would be cut off or changed/, ["hunter2#b", "#hunter2", "`cat hunter2`", '"hunter2\\n"']],
    [/lacks its closing/, ['"hunter2\nOTHER=x"']],
  ];
  for (const [cause, values] of faults) {
    for (const value of values) {
      const { code, err, sent } = await run(`PYLOTA_T=${value}`);
      assert.deepEqual([code, sent], [1, []], value);
      assert.match(err, /a\.env, line 2: PYLOTA_T /);
      assert.match(err, cause);
    }
  }
  assert.match((await run(Buffer.from("PYLOTA_T=hunter2ä", "latin1"))).err, /is not UTF-8/);
});

Deno.test("env file: every use of a variable is checked, and an unused variable is not", async () => {
  const file = "PYLOTA_T=${A}\nPYLOTA_TOKEN=${A}\nAPP=“a” #b";
  const uses = [
    "config apply CONFIG",
    "import svix --url URL/svix --token-env PYLOTA_T",
    "listen URL --url URL",
  ];
  for (const text of uses) assert.match((await run(file, text)).err, /line \d: \w+ holds a \$ sub/, text);
  const unused = await run(file, `${UPDATE} --pause`);
  assert.deepEqual([unused.code, unused.err], [0, ""]);
  const { err } = await run("PM_LOG=warn #quiet", `${UPDATE} --json`);
  assert.match(JSON.parse(err).notices[0], /PM_LOG ends before its #/);
  const overridden = await run("PYLOTA_T=${A}", undefined, { PYLOTA_T: "shell" });
  assert.deepEqual([overridden.code, overridden.sent], [1, []]);
  assert.match(overridden.err, /line 2 and the shell give it different values/);
});

Deno.test("env file: a secret keeps its $ and #, and a doubtful one is refused", async () => {
  const cases: [written: string, value: string, warning?: RegExp][] = [
    ...["pa$$word", "$2b$10$N9qo", "x$(9k", "k${7", "~/a"].map((
      one,
    ): [string, string] => [one, one]),
    ['"a#b"', "a#b"],
    ["'${A} #b'", "${A} #b"],
    ["a # a comment", "a"],
    [`"${PEM}"`, PEM],
    ["hunter2\nPYLOTA_T=b", "b", /line 3: PYLOTA_T is set a second time/],
  ];
  for (const [written, value, warning = /^$/] of cases) {
    const { sent, err } = await run(`PYLOTA_T=${written}`);
    assert.equal(sent[0]?.auth.token, value, err);
    assert.match(err, warning, written);
  }
  const doubtful: [written: string, fault: RegExp][] = [
    ["$ecret", /holds a \$ substitution/],
    ["' a '", /PYLOTA_T has quotes or white space around it/],
    [`'"a"'`, /PYLOTA_T has quotes or white space around it/],
    ['"a\\$b"', /would keep its backslash/],
    ["a #hunter2", /line 2: PYLOTA_T ends before its #/],
  ];
  for (const [written, fault] of doubtful) {
    const { code, sent, err } = await run(`PYLOTA_T=${written}`);
    assert.deepEqual([code, sent], [1, []]);
    assert.match(err, fault);
  }
});
