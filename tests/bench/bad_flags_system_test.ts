/** A benchmark refuses a bad command line before it measures anything. */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";

const MAIN = fileURLToPath(new URL("../../bench/main.ts", import.meta.url));
const CASES: [args: string[], message: RegExp][] = [
  [["--runtimes", "bun"], /^Cannot use --runtimes "bun": .*\n$/],
  [["svix", "--round", "3"], /^Unknown option '--round'.*\n$/],
  [["svix", "--requests", "few"], /^Cannot use --requests "few": .*\n$/],
  [["fleet", "--only", "stedy"], /^Cannot use --only "stedy": choose from .*steady.*\n$/],
  [["fleet", "--rate", "500"], /^Cannot use --rate: .*--only sustained.*\n$/],
  [["size", "--deliveries", "5"], /^Cannot use --deliveries: .*--only backlog.*\n$/],
  [["cost", "--events", "few"], /^Cannot use --events "few": .*\n$/],
  [["flet"], /^Cannot run the benchmark "flet": choose from .*fleet.*standard.*\n$/],
  [["neighbour", "--size", "0"], /^Cannot use --size "0": .*\n$/],
];

for (const [args, message] of CASES) {
  Deno.test(`bench ${args.join(" ")} says why and exits with 2`, async () => {
    const { code, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", "--quiet", "--allow-all", MAIN, ...args],
      signal: AbortSignal.timeout(60_000),
    }).output();
    assert.match(new TextDecoder().decode(stderr), message);
    assert.equal(code, 2);
  });
}
