import { deno } from "../../tools/build/bundle.ts";

interface Module {
  specifier: string;
  size?: number;
  dependencies?: { code?: { specifier: string }; isDynamic?: boolean }[];
}

/** The modules that an import of `entry` evaluates: each one's size in bytes by its URL. */
export async function staticImports(entry: string): Promise<Map<string, number>> {
  const graph: { roots: string[]; modules: Module[] } = JSON.parse(await deno("info", "--json", entry));
  const modules = new Map(graph.modules.map((module) => [module.specifier, module]));
  const evaluated = new Set(graph.roots);
  for (const specifier of evaluated) { // grows by the static imports
    for (const { code, isDynamic } of modules.get(specifier)?.dependencies ?? []) {
      if (code && !isDynamic) evaluated.add(code.specifier);
    }
  }
  return new Map(Array.from(evaluated, (specifier) => [specifier, modules.get(specifier)?.size ?? 0]));
}
