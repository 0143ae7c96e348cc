/** Starts the programs of `fixture.ts` on Node. */
import { hasNode } from "../../../tools/test/nodes.ts";
import { commandOf, type Env, Process, spawnUnread } from "../../e2e/process/support/process.ts";

export const ON_NODE = { ignore: !hasNode() };

export const fixtureCommand = (...args: string[]): string[] => [
  ...commandOf("start", { runtime: "node", entry: "tests/runtimes/node/fixture.ts" }),
  ...args,
];

export const startFixture = (args: string[], env: Env = {}): Process =>
  new Process(spawnUnread(fixtureCommand(...args), env));
