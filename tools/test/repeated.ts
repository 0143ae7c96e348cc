/**
 * Finds the fast files that can differ at full size and on Deno KV, which are the ones that CI repeats. The other
 * files reach the store only through the `Kv` port, whose conformance suite runs on both drivers.
 */
import { posix } from "node:path";

const SIZES = "tests/support/sizes.ts";
/** It chooses the driver. Nearly every test imports it through a world, so only a direct import counts. */
const MEMORY_STORE = "tests/support/memory_store.ts";
/** Tests of the code that depends on a driver's limits, versionstamps and encoding. */
const OF_THE_STORE = /^tests\/(lib\/store|migrations)\//;

/** @param read gives the text of a file, by its path from the root */
export function repeatedFiles(files: readonly string[], read: (file: string) => string): string[] {
  const imports = new Map<string, string[]>();
  const importsOf = (file: string): string[] => {
    if (!imports.has(file)) {
      const paths = read(file).match(/(?<=^(?:import|export|\}) (?:.* )?")\.[^"]+\.tsx?(?=";$)/gm) ?? [];
      const inTests = paths.map((path) => posix.join(posix.dirname(file), path))
        .filter((path) => path.startsWith("tests/"));
      imports.set(file, inTests);
    }
    return imports.get(file)!;
  };
  const isSized = (file: string): boolean => {
    const reached = new Set([file]);
    for (const one of reached) { // grows by the imports
      if (one !== MEMORY_STORE) importsOf(one).forEach((path) => reached.add(path));
    }
    return reached.has(SIZES);
  };
  return files.filter((file) =>
    OF_THE_STORE.test(file) || importsOf(file).includes(MEMORY_STORE) || isSized(file)
  );
}
