/** The receivers of examples/receivers take a running service's deliveries, and nothing else. */
import assert from "node:assert/strict";
import { expecting, makeApi } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, Process, startService } from "../../e2e/process/support/process.ts";
import { freePort } from "../../support/free_port.ts";
import { needsToolchain } from "../../support/toolchains.ts";
import { eventually } from "../../support/within.ts";
import { buildGo, buildSpring, codeWith, SPRING_BOOTS } from "./support.ts";

const SPRING_MAIN = `
@org.springframework.boot.autoconfigure.SpringBootApplication
public class Main {
    public static void main(String[] args) {
        org.springframework.boot.SpringApplication.run(Main.class, args);
    }
}`;

/** @param build returns the command of a receiver on this port of 127.0.0.1 */
async function assertReceives(
  build: (folder: string, port: number) => Promise<[string, ...string[]]>,
): Promise<void> {
  const port = freePort(), url = `http://127.0.0.1:${port}/hook`;
  await using place = await makePlace({ PM_ALLOWED_TARGETS: `127.0.0.1:${port}` });
  const [program, ...args] = await build(place.folder, port);
  const start = (WEBHOOK_SECRET: string): Process =>
    new Process(
      new Deno.Command(program, { args, env: { WEBHOOK_SECRET }, stdout: "piped", stderr: "piped" }).spawn(),
    );
  await using withoutSecret = start("");
  assert.notEqual((await withoutSecret.done("a receiver without a secret ends")).code, 0);

  await using _service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = "/v1/tenants/customer_42";
  await expecting(201, call("PUT", tenant, { name: "Customer 42" }));
  await expecting(201, call("PUT", "/v1/event-types/order.paid", {}));
  const { id, secret } = await expecting(201, call("POST", `${tenant}/webhooks`, { url, events: ["*"] }));
  await using receiver = start(secret);
  await eventually("the receiver listens", () => {
    assert.ok(!receiver.ended, receiver.output);
    return fetch(url).then((response) => response.text(), () => null);
  });
  const rotate = (overlap_hours: number) =>
    expecting(200, call("POST", `/v1/webhooks/${id}/rotate-secret`, { overlap_hours }));
  const test = async () => (await expecting(200, call("POST", `/v1/webhooks/${id}/test`, {}))).http_status;

  await rotate(1);
  const event =
    '{"tenant":"customer_42","type":"order.paid","data":{"order_id":1234567890123456789,"item":"Käse 🧀"}}';
  await expecting(201, call("POST", "/v1/events", event));
  await receiver.says(/paid: 1234567890123456789\n/);
  assert.equal(await test(), 204, "another type");
  await rotate(0);
  assert.equal(await test(), 400, "another secret");
}

Deno.test(needsToolchain("the Go guide's receiver verifies, and keeps a 64-bit id", "go"), async () => {
  const code = await codeWith("examples/receivers/README.md", "webhook.Verify");
  await assertReceives((folder, port) =>
    buildGo(folder, { "main.go": code.replace(":3000", `127.0.0.1:${port}`) })
  );
});

for (const boot of SPRING_BOOTS) {
  Deno.test(
    needsToolchain(
      `the Java guide's receiver verifies on Spring Boot ${boot}, and keeps a 64-bit id`,
      "java",
    ),
    async () => {
      const Hooks = await codeWith("examples/receivers/README.md", "webhook.verify");
      await assertReceives(async (folder, port) => [
        ...await buildSpring(folder, boot, { Hooks, Main: SPRING_MAIN }),
        "--server.address=127.0.0.1",
        `--server.port=${port}`,
        // The class path has JDBC, so Spring wants a URL. It never connects.
        `--spring.datasource.url=jdbc:postgresql://127.0.0.1:${freePort()}/unused`,
      ]);
    },
  );
}
