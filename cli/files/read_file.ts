/** Reads the files that users name on the command line. `-` is standard input. */
import { Buffer } from "node:buffer";
import { createReadStream } from "node:fs";
import { resolve } from "node:path";
import process from "node:process";
import { decodeUtf8 } from "../../lib/text/utf8.ts";
import { Refused } from "../command.ts";

export const STDIN = "-";

/** A file as messages name it. The path is absolute, because `deno task` changes the working folder. */
export const fileName = (path: string): string => path === STDIN ? "standard input" : resolve(path);

/** The most that a file may hold. Reading stops there, so a larger file takes no more memory. */
export interface SizeLimit {
  bytes: number;
  /** Continues "it is too large, because". */
  reason: string;
  fix: string;
}

/** The exact bytes. @throws Refused `unreadable` or `too_large` */
export async function readBytes(path: string, limit?: SizeLimit): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of chunksOf(path)) {
    size += chunk.length;
    if (limit !== undefined && size > limit.bytes) {
      const message = `Cannot use ${fileName(path)}: it is too large, because ${limit.reason}.`;
      throw new Refused("too_large", message, limit.fix);
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

async function* chunksOf(path: string): AsyncGenerator<Uint8Array> {
  try {
    yield* path === STDIN ? process.stdin : createReadStream(path);
  } catch (error) {
    const { code, message } = error as Error & { code?: string };
    const why = code === "ENOENT" ? "there is no such file" : code === "EISDIR" ? "it is a folder" : message;
    throw new Refused("unreadable", `Cannot read ${fileName(path)}: ${why}.`, "Check the path.");
  }
}

/**
 * The text, with `\n` as its line end.
 * @param fix for a file that is not UTF-8
 * @throws Refused as `readBytes`, or `invalid_encoding` with line and column
 */
export async function readText(
  path: string,
  { limit, fix = "Save it as UTF-8." }: { limit?: SizeLimit; fix?: string } = {},
): Promise<string> {
  const decoded = decodeUtf8(await readBytes(path, limit));
  if ("text" in decoded) return decoded.text.replace(/\r\n?/g, "\n");
  throw new Refused("invalid_encoding", `Cannot read ${fileName(path)}: it ${decoded.problem}.`, fix);
}
