/** Internal targets in production, with real sockets and DNS, in a network namespace that nothing leaves. */
import assert from "node:assert/strict";
import { commandOf } from "../../../e2e/process/support/process.ts";
import { hasOwnNetwork, inNetwork } from "../../../runtimes/deno/platform/own_network.ts";

const SET_UP = [
  "ip address add 10.9.0.7/32 dev lo",
  // The machine responds at these addresses without having them, as other machines would.
  "ip route add local 10.9.1.0/24 dev lo",
  "printf 'search shop.svc.cluster.local svc.cluster.local\\noptions ndots:5\\n' >> /mnt/resolv.conf",
  "echo 10.9.0.7 from-hosts > /mnt/hosts",
  "mount --bind /mnt/hosts /etc/hosts",
  'exec "$0" "$@"',
].join(" && ");

Deno.test({
  name: "production: a listed http host gets its webhook, and no tenant reaches it without the policy",
  ignore: !await hasOwnNetwork(),
  async fn() {
    commandOf("start", {}); // builds Node's bundle, if it is needed, where the network is the usual one
    const program = [
      Deno.execPath(),
      "run",
      "--allow-all",
      "tests/lib/http/internal_targets/in_production.ts",
    ];
    const { code, stdout, stderr } = await inNetwork("sh", "-c", SET_UP, ...program);
    assert.equal(code, 0, stdout + stderr);
  },
});
