/** A benchmark refuses a bad command line before it measures anything. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";

const CASES: [program: string, args: string[], message: RegExp][] = [
  ["postgres.ts", ["--only", "stor"], /^Cannot use --only "stor": .*\n$/],
  ["postgres.ts", ["--runtimes", "bun"], /^Cannot use --runtimes "bun": .*\n$/],
  ["svix.ts", ["--rounds", "many"], /^Cannot use --rounds "many": .*\n$/],
  ["svix.ts", ["--round", "3"], /^Unknown option '--round'.*\n$/],
  ["main.ts", ["svix", "--requests", "few"], /^Cannot use --requests "few": .*\n$/],
  ["main.ts", ["fleet", "--only", "stedy"], /^Cannot use --only "stedy": choose from .*steady.*\n$/],
  ["main.ts", ["peer"], /^Cannot run the benchmark "peer": choose from .*peers.*standard.*\n$/],
];

for (const [program, args, message] of CASES) {
  Deno.test(`bench/${program} ${args.join(" ")} prints one line and exits with 2`, async () => {
    const path = fileURLToPath(new URL(`../../bench/${program}`, import.meta.url));
    const { code, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", "--quiet", "--allow-all", path, ...args],
      signal: AbortSignal.timeout(60_000),
    }).output();
    assert.match(new TextDecoder().decode(stderr), message);
    assert.equal(code, 2);
  });
}
