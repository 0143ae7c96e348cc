/** Looks for texts that take longer: changes the recipes of a door and keeps what holds the event loop longest. */
import { type Corpus, writeCorpus } from "../../tests/e2e/hostile/corpus.ts";
import type { Door } from "../../tests/e2e/hostile/doors.ts";
import { MAX_TEXT, type Part, type Recipe, written } from "../../tests/e2e/hostile/recipe.ts";
import type { MeasuredWorld as World } from "./world.ts";

/** Pieces that parsers take trouble with. */
const PIECES =
  ' |a|ä|0|1|-|.|,|;|:|=|?|!|#|%|%41|&|/|\\|"|\'|(|)|[|]|{|}|<|>|@|*|+|~|^|$|_|\n|\r\n|\t|\0|\u{1f600}|\u202e|<a href="|<b>|&amp;|&#|' +
  '\\u0061|{"a":|[1,|=?utf-8?q?a?=|--b\r\n|> |https://a.example/|1e9|2026-10-01T00:00:00Z|a@b.example|order.|{1,9}|(a+)+';
const ALPHABET = PIECES.split("|").filter((piece) => piece !== "");
/** So many texts are kept of a door. */
const KEPT = 3;
/** Less is noise. */
const LEAST_MS = 5;

const random = (below: number): number => Math.floor(Math.random() * below);
const any = <T>(list: readonly T[]): T => list[random(list.length)]!;
const newPart = (): Part => random(3) === 0 ? any(ALPHABET) : [any(ALPHABET), 10 ** (1 + random(6))];

function changed(recipe: Recipe): Recipe {
  const next = structuredClone(recipe), at = random(next.length + 1), part = next[at];
  switch (random(5)) {
    case 0:
      next.splice(at, 0, newPart());
      break;
    case 1:
      if (next.length > 1) next.splice(at, 1);
      break;
    case 2:
      if (part !== undefined) next[at] = newPart();
      break;
    case 3:
      if (Array.isArray(part)) part[1] = Math.max(1, Math.round(part[1] * any([0.1, 0.5, 2, 10])));
      break;
    default: // all of it, many times
      return [[next, 10 ** (1 + random(4))]];
  }
  return next.length === 0 ? [newPart()] : next;
}

/** How long one such text holds the event loop, ms: the least of three, as other work of the machine only adds to it. */
async function costOf(door: Door, recipe: Recipe, world: World, least: number): Promise<number> {
  const text = written(recipe, MAX_TEXT);
  let cost = Infinity;
  for (let tries = 0; tries < 3 && cost > least; tries++) {
    await world.look();
    await door.send(text, world).catch(() => {});
    const { stall, idle } = await world.look();
    cost = Math.min(cost, stall - idle.stall);
  }
  return cost;
}

export async function grow(
  corpus: Corpus,
  doors: readonly Door[],
  seconds: number,
  world: World,
): Promise<void> {
  for (const door of doors) {
    const until = performance.now() + seconds * 1_000;
    const known = new Map<string, { recipe: Recipe; cost: number }>();
    const keep = async (recipe: Recipe) => {
      const sorted = () => [...known.values()].sort((a, b) => b.cost - a.cost);
      const least = known.size < KEPT ? 0 : sorted()[KEPT - 1]!.cost;
      const cost = await costOf(door, recipe, world, Math.max(least, LEAST_MS));
      if (known.size > 0 && cost <= Math.max(least, LEAST_MS)) return;
      known.set(JSON.stringify(recipe), { recipe, cost });
      for (const { recipe } of sorted().slice(KEPT)) known.delete(JSON.stringify(recipe));
    };
    for (const recipe of corpus[door.name] ?? [[["a", MAX_TEXT]] as Recipe]) await keep(recipe);
    while (performance.now() < until) {
      const parent = any([...known.values()]).recipe;
      await keep(random(4) === 0 ? [newPart(), newPart()] : changed(parent));
    }
    const found = [...known.values()].sort((a, b) => b.cost - a.cost);
    corpus[door.name] = found.map(({ recipe }) => recipe);
    writeCorpus(corpus);
    console.log(`${found[0]!.cost} ms  ${door.name}: ${JSON.stringify(found[0]!.recipe).slice(0, 100)}`);
  }
}
