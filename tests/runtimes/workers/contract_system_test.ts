/** The contract tests against the service in workerd. */
import { startWith } from "../../e2e/contract/service.ts";
import { startOnWorkers } from "./support/service.ts";

startWith(startOnWorkers);
for (const { name } of Deno.readDirSync(new URL("../../e2e/contract/", import.meta.url))) {
  if (name.endsWith("_test.ts")) await import(`../../e2e/contract/${name}`);
}
