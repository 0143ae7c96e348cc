/** JSON as people read it: indented, with its names and texts marked. A stranger's text may pass for it, and stays text. */

/** Longer texts are not marked: thousands of elements would cost more than they tell. */
const MAX_MARKED = 20_000;

export function JsonText({ text }: { text: string }) {
  if (text.length > MAX_MARKED) return <>{text}</>;
  // A text without its last quote counts, too. Else each quote inside it would begin the search again (L1).
  const parts = text.split(/("(?:[^"\\\n]|\\.)*"?(?:\s*:)?|-?\b(?:\d[\d.eE+-]*|(?:true|false|null)\b))/);
  return (
    <>
      {parts.map((part, i) =>
        i % 2 === 0
          ? part
          : <span class={part[0] !== '"' ? "number" : part.endsWith(":") ? "key" : "string"}>{part}</span>
      )}
    </>
  );
}
