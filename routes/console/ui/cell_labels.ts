/**
 * Gives each cell of a table its column's heading as `data-label`, which a phone shows beside the value
 * (`assets/styles/responsive.css`). It reads rendered markup, in which users' text is escaped and so is never a tag.
 */

const HEADING = /<th\b[^>]*>(.*?)<\/th>/gs;
const ROW_OR_CELL = /<(tr|th|td)\b([^>]*)>/g;

export function labelCells(head: string, rows: string): string {
  const labels = Array.from(
    head.matchAll(HEADING),
    ([, heading]) => heading!.replace(/<[^>]*>/g, "").replaceAll('"', "&quot;").trim(),
  );
  let column = 0;
  return rows.replace(ROW_OR_CELL, (tag: string, name: string, attributes: string) => {
    const label = labels[column], span = /\bcolspan="(\d+)"/i.exec(attributes);
    column = name === "tr" ? 0 : column + Number(span?.[1] ?? 1);
    const needsLabel = name === "td" && label && span === null && !attributes.includes("data-label=");
    return needsLabel ? `<td${attributes} data-label="${label}">` : tag;
  });
}
