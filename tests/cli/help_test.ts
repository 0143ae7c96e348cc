/** Help has three levels: one screen without arguments, a list for each group, and the whole list. */
import assert from "node:assert/strict";
import { COMMANDS } from "../../cli/commands/all.ts";
import { resendCommand } from "../../cli/commands/resend/command.ts";
import { readLine } from "../../cli/read_line.ts";
import { runLine } from "./commands/daily/support.ts";

const NAMES = COMMANDS.map(({ name }) => name);
const GROUPS = [...new Set(NAMES.filter((name) => name.includes(" ")).map((name) => name.split(" ")[0]))];

/** The commands that a help text lists. */
const listed = (text) => NAMES.filter((name) => new RegExp(`^  ${name} `, "m").test(text));

Deno.test("help: without arguments it fits 40 lines of 80 columns, and leads to every command", async () => {
  for (const invocation of [undefined, "deno task pylota-webhooks"]) {
    const { code, out } = await runLine({}, "", undefined, invocation), lines = out.trimEnd().split("\n");
    assert.equal(code, 0);
    assert.ok(lines.length <= 40, `It has ${lines.length} lines.`);
    assert.deepEqual(lines.filter((line) => line.length > 80), []);
    const groups = /^Groups of commands:\n([^]*?)\n\n/m.exec(out)[1].match(/(?<=^ {2})\S+/gm);
    assert.deepEqual(groups.toSorted(), GROUPS.toSorted());
    const named = [...listed(out), .../^Other commands: (.*)/m.exec(out)[1].split(", ")];
    assert.deepEqual(NAMES.filter((name) => !name.includes(" ") && !named.includes(name)), []);
    assert.deepEqual(
      ["dev", "send", "status", "resend", "events trace"].filter((name) => !listed(out).includes(name)),
      [],
    );
  }
});

Deno.test("help: --help lists every command", async () => {
  for (const line of ["--help", "-h", "help"]) assert.deepEqual(listed((await runLine({}, line)).out), NAMES);
});

Deno.test("help: a group lists exactly its commands, also when the command is missing", async () => {
  for (const group of GROUPS) {
    const asked = await runLine({}, `${group} --help`), bare = await runLine({}, group);
    assert.match(asked.out, new RegExp(`^pylota-webhooks ${group} COMMAND \\[options\\]: \\w`));
    assert.deepEqual(listed(asked.out), NAMES.filter((name) => name.startsWith(`${group} `)));
    assert.deepEqual([asked.code, bare.code, bare.out], [0, 2, ""]);
    assert.ok(bare.err.endsWith(asked.out), bare.err);
    assert.deepEqual(await runLine({}, `${group} -h`), asked);
    assert.deepEqual(await runLine({}, `help ${group}`), asked);
  }
});

Deno.test("help: retry, replay and redrive point to resend, with lines that resend accepts", async () => {
  const overview = (await runLine({}, "--help")).out;
  for (const name of ["endpoints retry", "endpoints replay", "dlq redrive"]) {
    assert.match(overview, new RegExp(`^  ${name} .*\\bresend\\b`, "m"));
    const lines = (await runLine({}, `${name} --help`)).out.match(/(?<=^ {2}pylota-webhooks resend ).*/gm);
    assert.ok(lines, name);
    assert.match((await runLine({}, name.split(" ")[1])).err, /; the nearest is "resend"/);
    for (const line of lines) assert.ok(readLine(resendCommand, line.split(" ")).values.endpoint, line);
  }
});
