/** Go clients, generated with the command of the guide. */
import { checkGo, needsToolchain, OPENAPI_GENERATOR_JAR } from "../../../../support/toolchains.ts";
import { fixture, printed, startScene } from "./scene.ts";

Deno.test(needsToolchain("oapi-codegen: a life cycle, and the guide's send with retries", "go"), async () => {
  await using scene = await startScene();
  await scene.run(`go mod init example.com/shop\n${await printed("go", "sh")}`);
  await Deno.writeTextFile(`${scene.folder}/main.go`, await printed("go", "go"));
  await scene.run(`cp -r "${fixture("go")}" cycle; go mod tidy`);
  await checkGo(scene.folder);
  await checkGo(`${scene.folder}/cycle`);
  await scene.lifeCycle("go run ./cycle");
  await scene.sendsOnce("go run .");
});

Deno.test(
  needsToolchain("oapi-codegen: with /openapi.json, a PATCH changes only its field", "go"),
  async () => {
    await using scene = await startScene();
    const generate = (await printed("go", "sh")).replace("openapi-webhooks.json", "openapi.json");
    await scene.run(
      `go mod init example.com/shop\n${generate}cp "${fixture("go_full/main.go")}" .; go mod tidy`,
    );
    await checkGo(scene.folder);
    await scene.patches("go run .");
  },
);

Deno.test(
  needsToolchain("openapi-generator: the Go client compiles, and accepts new fields", "go", "java"),
  async () => {
    await using scene = await startScene();
    await scene.run(
      `java -jar "${OPENAPI_GENERATOR_JAR}" generate -g go -p disallowAdditionalPropertiesIfNotPresent=false -i "$PYLOTA_URL/openapi-webhooks.json"`,
    );
    await scene.run("go build .; ! grep -r DisallowUnknownFields model_*.go");
  },
);
