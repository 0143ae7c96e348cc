/** Further form fields of a token request. Any of them may be a secret, except the `resource` of RFC 8707. Pure. */
import { type ExtraParams, MASK } from "./credentials.ts";

export const isPublicParam = (name: string): boolean => name === "resource";

export const pairsOf = (params: ExtraParams = {}): [name: string, value: string][] =>
  Object.entries(params).flatMap(([name, values]) =>
    [values].flat().map((value): [string, string] => [name, value])
  );

/** `{ resource: "https://api.example.com", api_key: "***" }` */
export const maskParams = (params: ExtraParams): ExtraParams =>
  Object.fromEntries(
    Object.entries(params).map(([name, value]) => [name, isPublicParam(name) ? value : MASK]),
  );

/** `NAME=VALUE`, as in the console and on the command line. */
export const paramLines = (params?: ExtraParams): string[] => pairsOf(params).map((pair) => pair.join("="));

/** A name may come several times. Null: a line is not `NAME=VALUE`. */
export function parseParamLines(lines: readonly string[]): ExtraParams | null {
  const params = new Map<string, string[]>();
  for (const line of lines.filter((line) => line.trim() !== "")) {
    const at = line.indexOf("=");
    if (at < 0) return null;
    params.getOrInsert(line.slice(0, at).trim(), []).push(line.slice(at + 1).trim());
  }
  return Object.fromEntries(
    [...params].map(([name, values]) => [name, values.length === 1 ? values[0]! : values]),
  );
}
