/** An endpoint's page as states: its badge, its incident, its rows and its open delivery. */
import assert from "node:assert/strict";
import { DomUtils, parseDocument } from "htmlparser2";
import type { Portal } from "../backlog/support.ts";
import type { Got, Visitor } from "../support.ts";

type Node = ReturnType<typeof DomUtils.getElementById>;

/** Gets a page, and follows its redirects. */
export async function followed(visitor: Visitor, path: string): Promise<Got> {
  const got = await visitor.get(path.split("#")[0]!);
  return got.location === null ? got : await followed(visitor, got.location);
}

const textOf = (node: Node): string => node ? DomUtils.textContent(node).replace(/\s+/g, " ").trim() : "";
const tagsIn = (node: Node, name: string) => node ? DomUtils.getElementsByTagName(name, node) : [];
const statusIn = (node: Node): string | undefined =>
  tagsIn(node, "span").find(({ attribs }) => "data-status" in attribs)?.attribs["data-status"];
const factsIn = (node: Node): Record<string, string> =>
  Object.fromEntries(
    tagsIn(node, "dt").map((name) => [textOf(name), textOf(DomUtils.nextElementSibling(name))]),
  );

export function statesOf(html: string) {
  const { children } = parseDocument(html),
    byId = (id: string): Node => DomUtils.getElementById(id, children);
  return {
    html,
    text: (id: string): string => textOf(byId(id)),
    status: statusIn(byId("health")),
    cause: byId("incident")?.attribs["data-cause"],
    facts: factsIn(byId("incident")),
    rows: tagsIn(tagsIn(byId("deliveries"), "ul")[0] ?? null, "li").map((row) => ({
      id: row.attribs.id!.replace("delivery-", "evt_"),
      status: statusIn(row),
    })),
    older: tagsIn(byId("deliveries"), "a").find(({ attribs }) => attribs.rel === "next")?.attribs.href,
    open: statusIn(byId("detail")),
    attempts: tagsIn(byId("detail"), "li").map(({ attribs }) => attribs.id),
    test: statusIn(byId("test-result")),
    intervalMs: Number(byId("endpoint")?.attribs["data-live"] ?? Infinity),
  };
}
export type States = ReturnType<typeof statesOf>;

/** @param rest what follows the endpoint's path, or a whole path */
export async function look(p: Portal, rest = ""): Promise<States> {
  const path = rest.startsWith("/console") ? rest : `/console/endpoints/${p.id}${rest}`;
  const { status, text } = await p.w.done(followed(p.visitor, path));
  assert.equal(status, 200, text);
  return statesOf(text);
}

/** Submits one of the endpoint's forms, and reads the page that it leads to. */
export async function press(p: Portal, action: string, fields: Record<string, string> = {}): Promise<States> {
  const { location, text } = await p.w.done(p.visitor.post(`/console/endpoints/${p.id}/${action}`, fields));
  assert.ok(location !== null, text);
  return await look(p, location);
}
