/** The corpus: for each door the texts that took longest, as recipes. `deno task bench hostile --grow` writes it. */
import { allRoutes } from "../../../routes/all.ts";
import type { RouteConfig } from "../../../routes/server/services.ts";
import { svixRoutes } from "../../../routes/svix/all.ts";
import { type Door, doorsOf } from "./doors.ts";
import type { Recipe } from "./recipe.ts";

const FILE = new URL("corpus.json", import.meta.url);

export type Corpus = Record<string, Recipe[]>;

export const readCorpus = (): Corpus => JSON.parse(Deno.readTextFileSync(FILE));

/** As `deno fmt` has it. */
const textOf = (part: unknown): string =>
  Array.isArray(part) ? `[${part.map(textOf).join(", ")}]` : JSON.stringify(part);

/** One recipe a line. */
export function writeCorpus(corpus: Corpus): void {
  const doors = Object.entries(corpus).map(([name, recipes]) =>
    `  ${JSON.stringify(name)}: [\n${recipes.map((one) => `    ${textOf(one)}`).join(",\n")}\n  ]`
  );
  Deno.writeTextFileSync(FILE, `{\n${doors.join(",\n")}\n}\n`);
}

/** No other setting changes what the rows look like. */
export const doors = (): Door[] => doorsOf(allRoutes({ svixApi: true } as RouteConfig, svixRoutes));

/** Doors without a text, and texts without a door. */
export function corpusProblems(): string[] {
  const corpus = readCorpus(), names = doors().map(({ name }) => name);
  return [
    ...names.filter((name) => (corpus[name] ?? []).length === 0).map((name) =>
      `no text for the door "${name}"`
    ),
    ...Object.keys(corpus).filter((name) => !names.includes(name)).map((name) => `no door "${name}"`),
  ];
}
