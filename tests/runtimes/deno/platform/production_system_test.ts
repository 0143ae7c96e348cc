/**
 * Production with the three secrets, the first key and no other setting. It delivers to public names and
 * addresses alone, so the test has a network of its own, in which a public address is this machine's. Nothing
 * leaves the machine.
 */
import assert from "node:assert/strict";
import { ADDRESS, hasOwnNetwork, inNetwork } from "./own_network.ts";

Deno.test({
  name:
    "production: asleep on Deno Deploy, with secrets and a first key alone, it takes an event and delivers it",
  ignore: !await hasOwnNetwork(),
  async fn() {
    const program = [
      Deno.execPath(),
      "run",
      "--allow-all",
      "tests/runtimes/deno/platform/in_production.ts",
      ADDRESS,
    ];
    const { code, stdout, stderr } = await inNetwork(...program);
    assert.equal(code, 0, stdout + stderr);
  },
});
