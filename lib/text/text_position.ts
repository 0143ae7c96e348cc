const LF = 0x0a, CR = 0x0d;

/** `line 3, column 14`, both counted from 1. It allocates nothing, so a megabyte takes milliseconds (L1). */
export function positionIn(text: string, offset: number): string {
  let line = 1, lineStart = 0;
  for (let at = 0; at < offset; at++) {
    const code = text.charCodeAt(at);
    if (code === LF || code === CR && text.charCodeAt(at + 1) !== LF) {
      line++;
      lineStart = at + 1;
    }
  }
  return `line ${line}, column ${offset - lineStart + 1}`;
}
