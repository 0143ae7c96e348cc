/** The ready code keeps links whole and long numbers exact. Mentions and masked links stay text. */
import assert from "node:assert/strict";
import { READY, READY_NAMES, type ReadyName } from "../../../../actors/delivery/transform/ready.ts";
import type { Json } from "../../../routes/api/support.ts";
import { madeBy, textOf } from "../../../actors/delivery/transform/code.ts";

const LINK = "https://shop.example.com/ord_1001?a=1&b=~2*#top";
const LONG = `${LINK}${"_x".repeat(300)}`;
const WIKI = "https://wiki.example.com/A_(b)";

const messageOf = async (name: ReadyName, data: unknown): Promise<string> =>
  textOf(await madeBy(READY[name].code, { id: "evt_1", type: "a.b", data }));

const linksIn = (message: string): string[] =>
  [...message.matchAll(/"url":"([^"]+)"/g)].map(([, url]) => url!);

Deno.test("chat: a link arrives whole, and text around it stays text", async () => {
  const table: [value: unknown, links: string[], discord: string][] = [
    [LINK, [LINK], LINK],
    [LONG, [LONG], LONG],
    [`see_it: ${LINK}. <@1>`, [LINK], `see\\_it: ${LINK}. \\<@1\\>`],
    [`(${LINK}) ${WIKI}`, [LINK, WIKI], `(<${LINK}>) <${WIKI}>`],
    [`see (${WIKI}). Next`, [WIKI], `see (<${WIKI}>). Next`],
    [{ a: LINK, b_c: 1 }, [LINK], `{"a":"<${LINK}>","b\\_c":1}`],
    ["[bank](https://evil.example)", [], "\\[bank\\](https\\://evil.example)"],
    ["<https://evil.example|bank>", [], "\\<https\\://evil.example\\|bank\\>"],
    [`https://a.example/${"x".repeat(1_000)}`, [], `https\\://a.example/${"x".repeat(231)}…`],
  ];
  const data = Object.fromEntries(table.map(([value], i) => [`f${i}`, value]));
  const links = table.flatMap(([, links]) => links), slack = await messageOf("slack", data);
  assert.deepEqual(linksIn(slack), links);
  assert.doesNotMatch(slack, /<[@!#h]/);
  assert.deepEqual(linksIn(await messageOf("teams", data)), links);
  const { fields } = JSON.parse(await messageOf("discord", data)).embeds[0];
  assert.deepEqual(fields.map(({ value }: Json) => value), table.map(([, , discord]) => discord));
});

Deno.test("chat: a message says how many fields it leaves out", async () => {
  const data = (length: number) => ({ ...Array(length).fill(1) });
  for (const name of READY_NAMES) {
    assert.match(await messageOf(name, data(12)), /"\+2 more · evt_1/);
    assert.doesNotMatch(await messageOf(name, data(10)), /more/);
  }
});

Deno.test("chat: long numbers keep their digits", async () => {
  const event = '{"id":"evt_1","type":"a.b","data":{"id":1234567890123456789,"in":{"a":9007199254740993}}}';
  for (const { code } of Object.values(READY)) {
    assert.match(textOf(await madeBy(code, event)), /1234567890123456789.*9007199254740993/);
  }
});

Deno.test("chat: many long links stay within the services' limits", async () => {
  for (const tail of ["x", "|", "語"]) {
    const value = `https://a.example/${tail.repeat(980)}`;
    const data = Object.fromEntries(Array.from({ length: 10 }, (_, i) => [`f${i}`, value]));
    assert.ok(new TextEncoder().encode(await messageOf("teams", data)).length < 28_000);
    const lengths = JSON.parse(await messageOf("discord", data)).embeds[0].fields.map((f: Json) =>
      f.value.length
    );
    assert.ok(Math.max(...lengths) <= 1_024 && lengths.reduce((a: number, b: number) => a + b) < 5_700);
  }
});
