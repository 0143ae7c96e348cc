/** Java clients, generated with the command and the options of the guide. */
import assert from "node:assert/strict";
import { ROOT } from "../../../../docs/support/blocks.ts";
import { compileWithMaven, needsToolchain, OPENAPI_GENERATOR_JAR } from "../../../../support/toolchains.ts";
import { fixture, printed, startScene } from "./scene.ts";

const NATIVE = "--library native", WITH_TOKEN = "client.setBasePath(url).setBearerToken(key);";
const MAP = 'java.util.Map.of("order_id", 1234567890123456789L)';
const RAW = String
  .raw`new com.fasterxml.jackson.databind.util.RawValue("{\"order_id\":1234567890123456789}")`;
const LIBRARIES = {
  native: {
    option: NATIVE,
    connect:
      'client.setRequestInterceptor(request -> request.header("Authorization", "Bearer " + key)).updateBaseUri(url);',
  },
  restclient: { option: "--library restclient", connect: WITH_TOKEN },
  default: { option: "-p disallowAdditionalPropertiesIfNotPresent=false", connect: WITH_TOKEN },
};

for (const [library, { option, connect }] of Object.entries(LIBRARIES)) {
  Deno.test(
    needsToolchain(`openapi-generator: a life cycle with Java's ${library} library`, "java"),
    async () => {
      assert.ok((await Deno.readTextFile(`${ROOT}docs/guides/java.md`)).includes(`\`${option}\``));
      await using scene = await startScene();
      await Deno.symlink(OPENAPI_GENERATOR_JAR, `${scene.folder}/openapi-generator-cli.jar`);
      await scene.run((await printed("java", "sh")).replace(NATIVE, option));
      const classpath = `-cp ".:${await compileWithMaven(`${scene.folder}/pylota-client`)}"`;
      await Deno.writeTextFile(
        `${scene.folder}/Library.java`,
        `class Library {
        static final boolean SENDS_NULL = ${library !== "default"};
        static final Object DATA = ${library === "default" ? MAP : RAW};
        static pylota.ApiClient connect(String url, String key) { var client = new pylota.ApiClient(); ${connect} return client; }
      }`,
      );
      await scene.run(`javac ${classpath} -d . Library.java "${fixture("java/LifeCycle.java")}"`);
      await scene.lifeCycle(`java ${classpath} LifeCycle`);
      if (option !== NATIVE) return;
      await Deno.writeTextFile(`${scene.folder}/Send.java`, await printed("java", "java"));
      await scene.sendsOnce(`java ${classpath} Send.java`);
    },
  );
}
