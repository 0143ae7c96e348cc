/** Svix's Go and Java SDKs against a running service. */
import { makePlace } from "../../../../e2e/process/support/process.ts";
import { checkGo, needsToolchain, pinnedClasspath, runCommands } from "../../../../support/toolchains.ts";
import { DRIVERS, runLifeCycle, type Sdk } from "./life_cycle.ts";

const GO_VERSIONS: Record<string, Omit<Sdk, "command">> = {
  // It refuses unknown fields.
  "1.44.0": {
    lacks: ["health.get", "authentication.expireAll", "backgroundTask.get"],
    ownBugs: { sendExample: /eventExampleIn is required/ },
  },
  "1.99.1": { lacks: [] },
};

for (const [version, sdk] of Object.entries(GO_VERSIONS)) {
  Deno.test(needsToolchain(`Svix's Go SDK ${version} runs a life cycle`, "go"), async () => {
    await using place = await makePlace();
    const cwd = place.folder;
    await Deno.copyFile(`${DRIVERS}/driver.go`, `${cwd}/driver.go`);
    await runCommands(`go mod init driver; go get github.com/svix/svix-webhooks/go@v${version}; go build`, {
      cwd,
    });
    await checkGo(cwd);
    await runLifeCycle({ command: [`${cwd}/driver`], ...sdk });
  });
}

Deno.test(needsToolchain("Svix's Java SDK runs a life cycle", "java"), () =>
  runLifeCycle({
    command: ["java", "-Dfile.encoding=UTF-8", "-cp", pinnedClasspath("svix"), `${DRIVERS}/Driver.java`],
    lacks: ["health.get"],
    ownBugs: { resend: /POST must have a request body/ },
  }));
