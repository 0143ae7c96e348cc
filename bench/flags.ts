/** The flags that several benchmarks share. A bad value is refused before anything is started. */
import { whyNoPostgres } from "../tests/support/postgres.ts";
import { hasNode } from "../tools/test/nodes.ts";
import { findNode, RUNTIMES, type Runtimes, type Store, STORES } from "./sides.ts";

/** The kinds of flags, for `parseArgs`. */
export const TEXT = { type: "string" } as const, SWITCH = { type: "boolean" } as const;

/** A whole number, 1 or more; `otherwise` if the flag is absent. */
export function countOf(flag: string, text: string | undefined, otherwise: number): number {
  if (text === undefined) return otherwise;
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new Error(`Cannot use --${flag} "${text}": give a whole number, 1 or more.`);
}

/** Those of `known` that a list with commas names, in the order of `known`. Undefined if the flag is absent. */
export function choiceOf<T extends string>(
  flag: string,
  text: string | undefined,
  known: readonly T[],
): T[] | undefined {
  const names = text?.split(",");
  const unknown = names?.find((name) => !known.includes(name as T));
  if (unknown !== undefined) {
    throw new Error(`Cannot use --${flag} "${unknown}": choose from ${known.join(", ")}.`);
  }
  return names && known.filter((name) => names.includes(name));
}

/** `--runtimes` and `--node`. By default both, or Deno alone on a machine without Node. */
export function runtimesOf(flags: { runtimes?: string | undefined; node?: string | undefined }): Runtimes {
  const chosen = choiceOf("runtimes", flags.runtimes, RUNTIMES);
  const node = flags.node !== undefined || chosen?.includes("node") || hasNode()
    ? findNode(flags.node)
    : null;
  return { runtimes: chosen ?? (node === null ? ["deno"] : [...RUNTIMES]), node };
}

/** The stores that `--stores` names. @throws when this machine lacks one of them */
export function storesOf(text: string | undefined, otherwise: readonly Store[]): Store[] {
  const stores = choiceOf("stores", text, STORES) ?? [...otherwise];
  if (stores.includes("postgres") && whyNoPostgres !== null) {
    throw new Error(`Cannot use --stores "postgres": ${whyNoPostgres}`);
  }
  return stores;
}
