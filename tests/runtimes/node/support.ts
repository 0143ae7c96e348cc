/** Starts the programs of `fixture.ts` on Node. */
import { hasNode } from "../../../tools/test/nodes.ts";
import { commandOf, type Env, Process, spawnUnread } from "../../e2e/process/support/process.ts";
import { ROOT } from "../../support/runtime.ts";

export const ON_NODE = { ignore: !hasNode() };

export const fixtureCommand = (...args: string[]): string[] => [
  ...commandOf("start", { runtime: "node", entry: "tests/runtimes/node/fixture.ts" }),
  ...args,
];

export const startFixture = (args: string[], env: Env = {}): Process =>
  new Process(spawnUnread(fixtureCommand(...args), env));

/** The `NODE_OPTIONS` that the manual advises for a larger heap. */
export const largerHeapOptions = (): string =>
  /`NODE_OPTIONS=(.+?)`/.exec(Deno.readTextFileSync(`${ROOT}docs/reference/performance.md`))![1]!;
