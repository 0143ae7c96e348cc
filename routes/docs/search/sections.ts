/** Splits the pages of /docs into sections, from heading to heading: the units that the search finds. Pure. */
import { anchorOf } from "../markdown.ts";
import type { Page } from "../site.ts";

export interface Section {
  /** `/docs/operate/backups#limits` */
  href: string;
  /** `/docs/operate/backups` */
  path: string;
  /** The page's title. */
  page: string;
  heading: string;
  /** Markdown, without code blocks. */
  text: string;
  code: string;
  mail: boolean;
}

/** Fences, HTML, and the headers that every table of the reference has. */
const NO_CONTENT = /^(```|\| ---|\| (Field|Parameter) |<)/;

export function sectionsOf({ path, title, markdown }: Page, mail: boolean): Section[] {
  const sections: Section[] = [];
  let inCode = false, inMail = mail;
  for (const line of markdown.split("\n")) {
    if (line.startsWith("```")) inCode = !inCode;
    if (line === "<details data-mail>") inMail = true;
    if (line === "</details>") inMail = mail;
    const [, level, heading] = inCode ? [] : /^(#{1,3}) (.+)$/.exec(line) ?? [];
    if (heading !== undefined) {
      const href = level === "#" ? path : `${path}#${anchorOf(heading)}`;
      sections.push({
        href,
        path,
        page: title,
        heading: plainText(heading),
        text: "",
        code: "",
        mail: inMail,
      });
    } else if (!NO_CONTENT.test(line)) sections.at(-1)![inCode ? "code" : "text"] += `${line}\n`;
  }
  return sections;
}

/** Markdown without its markup. */
export const plainText = (markdown: string): string =>
  markdown.replace(/^- |^!(?=\[)/gm, "").replace(/\]\([^()\s]*\)/g, "").replace(/\\([^\w\s])|[`*|[\]]/g, "$1")
    .replace(/\s+/g, " ").trim();
