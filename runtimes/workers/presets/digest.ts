/** Names a template by its text. */

/** A browser's form sends other line ends than a file has. */
export const plainText = (code: string): string => code.replaceAll("\r\n", "\n").trim();

export async function digestOf(code: string): Promise<string> {
  const bytes = new TextEncoder().encode(plainText(code));
  return new Uint8Array(await crypto.subtle.digest("SHA-256", bytes)).toHex();
}
