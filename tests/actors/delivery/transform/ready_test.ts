/** The ready ones keep the limits of their services, whatever an event holds. The guide's code does what the guide says. */
import assert from "node:assert/strict";
import { READY, type ReadyName } from "../../../../actors/delivery/transform/ready.ts";
import type { Json } from "../../../routes/api/support.ts";
import { blocksOf } from "../../../docs/support/blocks.ts";
import { madeBy, textOf } from "./support.ts";

const PINGS = "@everyone <!channel> <@123> <at>Ann</at> [bank](https://evil.example)";
const many = (letter: string) =>
  Object.fromEntries(Array.from({ length: 30 }, (_, i) => [letter.repeat(300) + i, letter.repeat(300)]));
const DATA = [
  {},
  null,
  0,
  "",
  [1],
  { "": " ", a: { b: null } },
  { [PINGS]: PINGS },
  ...["&", "*", "😀", "\x01"].map(many),
];

async function* messagesOf(name: ReadyName): AsyncGenerator<Json> {
  for (const data of DATA) {
    const event = {
      id: "evt_".padEnd(30, "0"),
      type: "a.b".padEnd(256, "_:"),
      occurred_at: "2026-10-01T00:00:00.000Z",
      data,
    };
    yield JSON.parse(textOf(await madeBy(READY[name].code, event)));
  }
}

const fits = (text: string, max: number) =>
  assert.ok(text.trim() !== "" && text.length <= max && text.isWellFormed(), text);

Deno.test("ready: Slack gets blocks of plain text", async () => {
  for await (const { text, blocks } of messagesOf("slack")) {
    assert.doesNotMatch(JSON.stringify([text, blocks]), /[<>]|mrkdwn/);
    fits(blocks[0].text.text, 150);
    for (const { fields } of blocks.filter(({ type }: Json) => type === "section")) {
      assert.ok(fields.length >= 1 && fields.length <= 10);
      for (const field of fields) fits(field.text, 2_000);
    }
  }
});

Deno.test("ready: Teams gets an adaptive card without Markdown or mentions", async () => {
  for await (const message of messagesOf("teams")) {
    const [{ contentType, content }] = message.attachments;
    assert.deepEqual([contentType, content.msteams], ["application/vnd.microsoft.card.adaptive", undefined]);
    assert.ok(content.body.every(({ type }: Json) => type === "RichTextBlock"));
    assert.ok(new TextEncoder().encode(JSON.stringify(message)).length < 28_000);
  }
});

Deno.test("ready: Discord gets an embed that pings nobody", async () => {
  for await (const { allowed_mentions, embeds: [{ title, fields, footer }] } of messagesOf("discord")) {
    assert.deepEqual(allowed_mentions, { parse: [] });
    fits(title, 256);
    for (const { name, value } of fields) fits(name, 256), fits(value, 1_024);
    const all = title + footer.text + fields.map(({ name, value }: Json) => name + value).join("");
    fits(all, 6_000);
    assert.doesNotMatch(all, /(?<!\\)[[<]/);
  }
});

Deno.test("ready: a type that reads as a link, an emoji or markup stays text", async () => {
  const table: [type: string, slack: string, discord: string][] = [
    ["jira:issue_created", "jira:issue_created", "jira\\:issue\\_created"],
    ["https://x.example/y", "https:\u2060//x.example/y", "https\\://x.example/y"],
    [":smile:", ":\u2060smile:", "\\:smile\\:"],
    ["_x_", "_x_", "\\_x\\_"],
  ];
  for (const [type, slack, discord] of table) {
    const made = async (name: ReadyName): Promise<Json> =>
      JSON.parse(textOf(await madeBy(READY[name].code, { id: "evt_1", type, data: {} })));
    const { text, mrkdwn, unfurl_links, blocks } = await made("slack");
    assert.deepEqual([text, mrkdwn, unfurl_links, blocks[0].text.text], [slack, false, false, type]);
    assert.equal((await made("discord")).embeds[0].title, discord);
  }
});

Deno.test("docs: the transformation of the guide makes what the guide shows", async () => {
  const blocks = await blocksOf("docs/guides/transformations.md"), [code, body] = blocks;
  const made = await madeBy(code!.code, { type: "order.paid", data: { order_id: "ord_1", amount: 42.5 } });
  assert.deepEqual(JSON.parse(textOf(made)), JSON.parse(body!.code));
  const skipping = blocks.find(({ code }) => code.includes("cancel"))!.code;
  assert.equal(textOf(await madeBy(skipping, { data: { test: true } })), "skipped");
});
