/** The options of `endpoints update` that remove single headers and metadata keys. */
import { CommandLineError, type Line, type Option } from "../../../command.ts";

export const REMOVAL_OPTIONS: Readonly<Record<string, Option>> = {
  "remove-header": { value: "NAME", about: "remove one header; the others stay", many: true },
  "remove-metadata": { value: "KEY", about: "remove one note; the others stay", many: true },
};

type Body = Record<string, unknown>;

/** The request body with a null for each header and key that the line removes. @throws CommandLineError */
export function withRemovals(line: Line, body: Body): Body {
  const headers = line.all("remove-header").flatMap((names) => names.split(",")).map((name) => name.trim());
  if (headers.some((name) => !/^[^:=\s]+$/.test(name))) {
    throw new CommandLineError("--remove-header must be a header's name, without a value");
  }
  return {
    ...body,
    headers: withNulls(body.headers, headers, "header", (name) => name.toLowerCase()),
    metadata: withNulls(body.metadata, line.all("remove-metadata"), "metadata", (key) => key),
  };
}

/** @param given the entries of `--option`. Null removes all of them anyway. */
function withNulls(
  given: unknown,
  removed: readonly string[],
  option: string,
  identityOf: (name: string) => string,
): unknown {
  if (removed.length === 0 || given === null) return given;
  const set = new Set(Object.keys(given ?? {}).map(identityOf));
  const both = removed.find((name) => set.has(identityOf(name)));
  if (both !== undefined) throw new CommandLineError(`--${option} and --remove-${option} both name ${both}`);
  return { ...given as Body, ...Object.fromEntries(removed.map((name) => [name, null])) };
}
