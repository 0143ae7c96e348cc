/** The contract tests against the service in workerd. */
import { startWith } from "../contract/service.ts";
import { startOnWorkers } from "./support/service.ts";

startWith(startOnWorkers);
for (const { name } of Deno.readDirSync(new URL("../contract/", import.meta.url))) {
  if (name.endsWith("_test.ts")) await import(`../contract/${name}`);
}
