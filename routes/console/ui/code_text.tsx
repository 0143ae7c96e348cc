/** Code with its words, texts and comments told apart. */
import type { Html } from "../table.ts";

const WORDS =
  "import|from|export|const|let|new|async|await|function|return|try|catch|if|else|for|in|not|and|or|def|" +
  "class|None|package|func|var|range|use|fn|do|end|private|public|static|unless|throw|throws|null|nil|true|false";

const TOKEN = new RegExp(
  ["(?<string>\"[^\"\\n]*\"|'[^'\\n]*')", "(?<muted>(?:\\/\\/|# |\\/\\*).*)", `\\b(?<key>${WORDS})\\b`].join(
    "|",
  ),
  "g",
);

export function CodeText({ text }: { text: string }) {
  const parts: Html[] = [];
  let from = 0;
  for (const { index, groups, 0: token } of text.matchAll(TOKEN)) {
    const kind = Object.entries(groups!).find(([, found]) => found !== undefined)![0];
    parts.push(text.slice(from, index), <span class={kind}>{token}</span>);
    from = index + token.length;
  }
  return <>{parts}{text.slice(from)}</>;
}
