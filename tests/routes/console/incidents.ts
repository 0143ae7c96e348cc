/** The dashboard's incidents and figures. */
import assert from "node:assert/strict";
import type { Visitor } from "./support.ts";

const plain = (html: string) => html.replace(/<[^>]*>/g, " ").replace(/\s+/g, " ").trim();

/** The count in the navigation. NaN: not counted yet. */
export const needsOn = (html: string) => Number(/id="needs"[^>]*>(?:<span[^>]*>)?([^<]*)/.exec(html)![1]);

export async function incidentsOn(visitor: Visitor, path: string) {
  const { status, text } = await visitor.get(path);
  assert.equal(status, 200, text);
  const table = /id="incidents".*?<\/section>(?!<section)/s.exec(text)?.[0] ?? "";
  const rows = table.split("<tr").filter((html) => html.includes("fill who")).map((html) => {
    const cells = Array.from(html.matchAll(/<td.*?<\/td>/gs), ([cell]) => plain(cell));
    return {
      who: plain(/<a [^>]*>(.*?)<\/a>/s.exec(html)![1]!),
      status: /data-status="(\w+)"/.exec(html)![1],
      events: cells[4] === "–" ? null : Number(cells[4]!.replaceAll(",", "")),
      cause: cells[2]!,
      next: cells[5]!,
      text: cells.join(" "),
      html,
    };
  });
  const figures = Object.fromEntries(
    Array.from(text.matchAll(/<strong id="([\w-]+)">(.*?)<\/dd>/gs), ([, id, html]) => [id, plain(html!)]),
  );
  return { needs: needsOn(text), rows, figures, text };
}
