/**
 * Run by `production_test.ts` in a network of its own, where a public address is this machine's: the
 * application asleep on the platform, with production's settings and nothing else, takes an event and delivers
 * it.
 */
import { cert } from "../../../lib/http/support.ts";
import { nameServer, NOERROR } from "../../../lib/http/name_server.ts";
import { startReceiver } from "../../../e2e/process/support/receiver.ts";
import { deploy } from "./deployed.ts";
import { checkEvents, eventOf } from "./world.ts";

const address = Deno.args[0]!, name = "hooks.example.com";
await using _dns = await nameServer((_, type) => ({
  rcode: NOERROR,
  data: type === "A" ? [address.split(".").map(Number)] : [],
}), 53);
await using receiver = startReceiver(undefined, {
  name,
  address,
  port: 443,
  cert: cert("cert"),
  key: cert("cert_key"),
});
await using app = await deploy(receiver, {
  PM_ENV: "production",
  DENO_CERT: "tests/lib/http/certs/ca.pem", // no setting: the machine trusts who signed the receiver's certificate
});
await checkEvents(app.tenant, new Map([["1", await eventOf(app.tenant.append("1"))]]));
