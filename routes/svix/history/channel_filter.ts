/**
 * The `channel` of a list's query: a name, or one of Svix's array value filters. Pure.
 *
 *   eu      any("eu", "us")      all("eu", not("test"))
 */
import * as z from "zod";
import type { ChannelFilter } from "../../../actors/delivery/history/list_events.ts";
import { channelName } from "../../../lib/events/channels.ts";

/** It also bounds the depth of a filter, and the time that one takes for a page (L1). */
const MAX_FILTER_CHARS = 1_024;
const TOKEN = /"[^"]*"|\w+\s*\(|\S/g;

const OPERATORS = new Map<string, (operands: ChannelFilter[]) => ChannelFilter | null>([
  ["any", (operands) => (channels) => operands.some((matches) => matches(channels))],
  ["all", (operands) => (channels) => operands.every((matches) => matches(channels))],
  ["not", ([matches, ...more]) => more.length > 0 ? null : (channels) => !matches!(channels)],
]);

const having = (name: string): ChannelFilter | null =>
  channelName.safeParse(name).success ? (channels) => channels.includes(name) : null;

/** Removes one operand from the front of `tokens`. Null: it is malformed. */
function takeOperand(tokens: string[]): ChannelFilter | null {
  const first = tokens.shift() ?? "";
  if (first.startsWith('"')) return having(first.slice(1, -1));
  const operator = first.endsWith("(") && OPERATORS.get(first.slice(0, -1).trim());
  if (!operator) return null;
  const operands: ChannelFilter[] = [];
  let separator: string | undefined;
  do {
    const operand = takeOperand(tokens);
    if (operand === null) return null;
    operands.push(operand);
    separator = tokens.shift();
  } while (separator === ",");
  return separator === ")" ? operator(operands) : null;
}

function parse(text: string): ChannelFilter | null {
  if (!text.includes("(")) return having(text);
  const tokens = [...text.match(TOKEN)!], filter = takeOperand(tokens);
  return tokens.length === 0 ? filter : null;
}

export const channelFilter: z.ZodType<ChannelFilter, string> = z.string()
  .max(MAX_FILTER_CHARS, { abort: true })
  .transform((text, context) => {
    const filter = parse(text);
    if (filter !== null) return filter;
    const message = 'must be the name of a channel, or a filter such as any("a", "b") or all("a", not("b"))';
    context.issues.push({ code: "custom", message, input: text });
    return z.NEVER;
  });
