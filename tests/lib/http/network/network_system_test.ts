/** The service with real name servers, routes and `resolv.conf` files, in a network and an /etc of its own. */
import assert from "node:assert/strict";
import { hasOwnNetwork, inNetwork } from "../../../runtimes/deno/platform/own_network.ts";
import { commandOf } from "../../../e2e/process/support/process.ts";

const SET_UP = [
  "mkdir /mnt/etc",
  "mount --bind /mnt/etc /etc",
  // What is sent to 192.0.2.0/24 is dropped.
  "ip link add hole type veth peer name other",
  "ip link set hole arp off up",
  "ip link set other up",
  "ip address add 192.0.2.1/24 dev hole",
  "ip address add fe80::53/64 dev hole nodad",
  'exec "$0" "$@"',
].join(" && ");

Deno.test({
  name: "D4: the service delivers with any resolv.conf that glibc reads, and otherwise names the cause",
  ignore: !await hasOwnNetwork(),
  async fn() {
    commandOf("start", {}); // builds Node's bundle, if it is needed, where the network is the usual one
    const program = [Deno.execPath(), "run", "--allow-all", "tests/lib/http/network/in_own_network.ts"];
    const { code, stdout, stderr } = await inNetwork("sh", "-c", SET_UP, ...program);
    assert.equal(code, 0, stdout + stderr);
  },
});
