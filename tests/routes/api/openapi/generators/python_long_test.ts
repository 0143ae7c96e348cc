/** Generated Python clients. */
import { needsToolchain, OPENAPI_GENERATOR_JAR } from "../../../../support/toolchains.ts";
import { fixture, printed, startScene } from "./scene.ts";

Deno.test(needsToolchain("openapi-python-client: no warning, and a life cycle", "python"), async () => {
  await using scene = await startScene();
  await scene.run(`${(await printed("clients", "sh")).trim()} --fail-on-warning`);
  await scene.lifeCycle(`PYTHONPATH=. python "${fixture("python/life_cycle.py")}"`);
});

Deno.test(
  needsToolchain("openapi-generator: the Python client changes only the field that is set", "python", "java"),
  async () => {
    await using scene = await startScene();
    await scene.run(
      `java -jar "${OPENAPI_GENERATOR_JAR}" generate -g python -i "$PYLOTA_URL/openapi-webhooks.json"`,
    );
    await scene.patches(`PYTHONPATH=. python "${fixture("python/patches.py")}"`);
  },
);
