/**
 * Runs the example in a local workerd, on 127.0.0.1. It needs `PYLOTA_URL` and `PYLOTA_KEY` of a service on this
 * machine. `SHOP_PORT` and `SHOP_DATA` change its port and the folder of its objects.
 */
import { resolve } from "node:path";
import { bundleWorker } from "../../tools/workers/bundle_worker.ts";
import { writeWorkerdConfig } from "../../tools/workers/workerd_config.ts";
import { workerdProgram } from "../../tools/workers/workerd_program.ts";
import wrangler from "./wrangler.json" with { type: "json" };

const variables = ["PYLOTA_URL", "PYLOTA_KEY"];
const missing = variables.find((name) => !Deno.env.get(name));
if (missing !== undefined) {
  console.error(
    `Cannot run the shop: ${missing} is not set. Paste the two lines that \`deno task dev\` prints.`,
  );
  Deno.exit(1);
}

const address = `127.0.0.1:${Deno.env.get("SHOP_PORT") ?? 8787}`;
const folder = resolve(Deno.env.get("SHOP_DATA") ?? "data/shop"), script = `${folder}/bundle.js`;
await bundleWorker(`examples/durable-object/${wrangler.main}`, script);
const args = writeWorkerdConfig(folder, {
  script,
  wrangler,
  address,
  dataFolder: `${folder}/objects`,
  variables,
  reachable: ["127.0.0.1/32"],
});
const workerd = new Deno.Command(workerdProgram(), { args }).spawn();
for (const signal of ["SIGINT", "SIGTERM"] as const) Deno.addSignalListener(signal, () => workerd.kill());
console.log(`Starting the shop at http://${address}`);
Deno.exit((await workerd.status).code);
