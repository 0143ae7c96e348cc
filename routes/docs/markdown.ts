/**
 * Markdown as HTML. Every page of /docs is Markdown first, so people, tools and the search read the same text.
 * Code blocks with different labels that follow each other say the same thing: they become tabs. A block of
 * `text` is output, and stays below its command.
 */
import { Marked, Renderer, type Token, type Tokens } from "marked";
import type { Assets } from "../../lib/runtime/assets.ts";
import { loadCode } from "../../lib/runtime/loading.ts";
import { operationId } from "../api/openapi/document.ts";
import type { Method } from "../server/table.ts";
import { pictureAsset, PICTURES, sizeOf } from "./pictures.ts";

/** A heading that names a route, with or without a title: `Send event: POST /v1/events`. */
const ROUTE = /^(?:([\w ]+): )?([A-Z]+) (\/\S*)$/;

/** A heading that names an event type. */
const EVENT_TYPE = /^`([\w.:/-]+)`$/;

const LANGUAGES: Readonly<Record<string, string>> = {
  sh: "Shell",
  js: "JavaScript",
  ts: "TypeScript",
  python: "Python",
  go: "Go",
  ruby: "Ruby",
  java: "Java",
  php: "PHP",
};

interface CodeBlock extends Tokens.Code {
  /** Its text as HTML with syntax highlighting. */
  highlighted?: string | null;
}

/** @param turn lets the event loop run: it is called between sections, and between code blocks (L1) */
export async function renderMarkdown(
  markdown: string,
  turn: () => Promise<void>,
  assets: Assets,
): Promise<string> {
  const { highlight } = await loadCode("code/docs", import("./highlight/highlight.js"));
  const pictures = new Map<string, Uint8Array>();
  for (const path of PICTURES) {
    if (markdown.includes(`](${path})`)) pictures.set(path, await assets.read(pictureAsset(path)));
  }
  const marked = makeMarked(pictures);
  let html = "";
  for (const section of markdown.split(/^(?=## )/m)) {
    const tokens = marked.lexer(section), blocks: CodeBlock[] = [];
    marked.walkTokens(tokens, (token) => void (token.type === "code" && blocks.push(token as CodeBlock)));
    for (const block of blocks) {
      await turn();
      block.highlighted = highlight(block.text, block.lang?.split(" ")[0] ?? "");
    }
    html += marked.parser(withTabs(tokens));
    await turn();
  }
  return html;
}

function makeMarked(pictures: ReadonlyMap<string, Uint8Array>): Marked {
  let tabs = 0;
  return new Marked({
    gfm: true,
    renderer: {
      heading({ tokens, depth, text }) {
        const [, title = "", method, path] = ROUTE.exec(text) ?? [];
        const inner = method === undefined
          ? this.parser.parseInline(tokens)
          : `${title} <span class="route"><span class="method">${method}</span> <code>${
            escaped(path!)
          }</code></span>`;
        return `<h${depth} id="${anchorOf(text)}">${inner}</h${depth}>\n`;
      },
      code(block) {
        return "same" in block ? tabsOf(block.same as Tokens.Code[], `tabs-${++tabs}`) : codeOf(block);
      },
      image({ href, text }) {
        const picture = pictures.get(href);
        if (picture === undefined) return escaped(text);
        // The size keeps the page from shifting, and the link opens the picture at full size on a phone.
        const { width, height } = sizeOf(picture);
        return `<a href="${href}"><img src="${href}" alt="${
          escaped(text)
        }" width="${width}" height="${height}"></a>`;
      },
      table(table) {
        const hasFields = table.header.slice(1).map(({ text }) => text).join() === "Type,Notes";
        const classes = hasFields ? "table of-fields" : "table";
        // It may scroll, so keyboards must reach it.
        return `<div class="${classes}" tabindex="0">${Renderer.prototype.table.call(this, table)}</div>\n`;
      },
    },
  });
}

/** The headings of the second level. */
export const headingsOf = (markdown: string): { id: string; text: string }[] =>
  [...markdown.replace(/^```[^]*?^```$/gm, "").matchAll(/^## (.+)$/gm)]
    .map(([, text]) => ({ id: anchorOf(text!), text: shortName(text!) }));

/** `POST /v1/keys/{key_id}/rotate` → `POST /keys/{id}/rotate` */
const shortName = (heading: string): string =>
  EVENT_TYPE.exec(heading)?.[1] ?? ROUTE.exec(heading)?.[1] ??
    heading.replaceAll("`", "").replace("/v1", "").replace(/\{\w+_id\}/g, "{id}");

/** Joins code blocks with different labels and nothing between them into one token. */
function withTabs(tokens: Token[]): Token[] {
  const joined: Token[] = [];
  let same: Tokens.Code[] = [];
  for (const token of tokens) {
    if (token.type === "space") continue;
    const code = token.type === "code" && token.lang !== "text" ? token as Tokens.Code : null;
    if (code !== null && same.length > 0 && same.every((other) => labelOf(other) !== labelOf(code))) {
      same.push(code);
      joined[joined.length - 1] = { ...same[0]!, same: [...same] } as Token;
      continue;
    }
    same = code === null ? [] : [code];
    joined.push(token);
  }
  return joined;
}

/** What a tab is called: the words behind the language, or the language. */
function labelOf({ lang = "", text }: Tokens.Code): string {
  const [language = "", ...title] = lang.split(" ");
  if (title.length > 0) return title.join(" ");
  return text.startsWith("curl ") ? "curl" : LANGUAGES[language] ?? language;
}

/** It scrolls, so keyboards must reach it. */
const codeOf = ({ text, highlighted }: CodeBlock): string =>
  `<div class="code"><pre tabindex="0"><code>${highlighted ?? escaped(text)}</code></pre></div>\n`;

/** Radio buttons switch the blocks, without a script. */
function tabsOf(blocks: Tokens.Code[], name: string): string {
  const choices = blocks.map((block, i) =>
    `<input type="radio" name="${name}" id="${name}-${i}" value="${labelOf(block)}"${
      i === 0 ? " checked" : ""
    }>` +
    `<label for="${name}-${i}">${labelOf(block)}</label>`
  );
  return `<div class="tabs" role="group" aria-label="Code for">${choices.join("")}${
    blocks.map(codeOf).join("")
  }</div>\n`;
}

export const escaped = (text: string): string =>
  text.replaceAll("&", "&amp;").replaceAll("<", "&lt;").replaceAll(">", "&gt;").replaceAll('"', "&quot;");

/**
 * `Dead letters` → `dead-letters`, as on GitHub. `POST /v1/keys` → `post_keys` and `` `webhook.test` `` →
 * `event-webhook.test`, so that links to the reference last.
 */
export function anchorOf(heading: string): string {
  const route = ROUTE.exec(heading);
  if (route !== null) return operationId({ method: route[2] as Method, path: route[3]! });
  const event = EVENT_TYPE.exec(heading);
  if (event !== null) return `event-${event[1]}`;
  return heading.toLowerCase().replace(/[^\p{L}\p{N}\s_-]/gu, "").trim().replace(/\s+/g, "-");
}

/** Text from elsewhere as Markdown that shows it as it is. */
export const literal = (text: string): string =>
  text.replace(/\s+/g, " ").replace(/[\\`*_{}[\]<>()#+\-.!|&~:@]/g, "\\$&");
