/** PM_ALLOWED_NETWORKS: what an operator may let in, and that nothing else is dialled. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { makeGuardedHttp, permits } from "../../../../lib/http/guard/guarded_http.ts";
import type { Dialer } from "../../../../lib/runtime/ports.ts";
import { realNow, realTimers } from "../../../../lib/runtime/ports.ts";
import type { ConfigError } from "../../../../lib/settings/config_error.ts";
import { parseSettings } from "../../../../lib/settings/config.ts";
import { currentHost } from "../../../support/host.ts";
import { fc, runs } from "../../../support/runs.ts";
import { addressIsPublic, addressIsPublicOrIn } from "./second_guard.ts";
import { sized } from "../../../support/sizes.ts";

const parseConfig = (env: Record<string, string>) => parseSettings(env, currentHost());

const networksOf = (text: string) => parseConfig({ PM_ALLOWED_NETWORKS: text }).allowedNetworks;

test("allowed networks: what is loopback, link-local, metadata, public or no network refuses the start", () => {
  const refused: [reason: string, network: string][] = [
    ["everything", "0.0.0.0/0"],
    ["everything of IPv6", "::/0"],
    ["unspecified", "0.0.0.0/8"],
    ["loopback", "127.0.0.0/8"],
    ["loopback of IPv6", "::1"],
    ["link-local", "169.254.0.0/16"],
    ["metadata", "169.254.169.254/32"],
    ["link-local of IPv6", "fe80::/10"],
    ["multicast", "224.0.0.0/4"],
    ["multicast of IPv6", "ff00::/8"],
    ["public", "8.8.8.0/24"],
    ["public of IPv6", "2606:4700::/32"],
    ["wider than what is private", "10.0.0.0/7"],
    ["mapped", "::ffff:127.0.0.0/104"],
    ["mapped, alone", "::ffff:127.0.0.1"],
    ["NAT64", "64:ff9b::/96"],
    ["local NAT64", "64:ff9b:1::/48"],
    ["6to4 of 10.0.0.0/8", "2002:a00::/24"],
    ["Azure's host services", "168.63.129.16/32"],
    ["Alibaba's metadata", "100.100.100.200"],
    ["AWS's metadata", "fd00:ec2::254"],
    ["Google's metadata", "fd20:ce::/64"],
    ["a name", "internal"],
    ["too many bits", "10.0.0.0/33"],
    ["one good, one bad", "10.20.0.0/16,127.0.0.1"],
  ];
  for (const [reason, network] of refused) {
    assert.throws(() => networksOf(network), (error) => {
      assert.match(
        (error as ConfigError).faults.join(),
        /^PM_ALLOWED_NETWORKS must be .* is not one\)$/,
        reason,
      );
      return true;
    }, reason);
  }
  for (
    const fine of ["10.20.0.0/16, fd00:1::/32", "10.0.0.0/8", "192.168.1.7", "100.64.0.0/10", "fc00::/7"]
  ) {
    assert.equal(networksOf(fine).length, fine.split(",").length, fine);
  }
});

const octets = (length: number) =>
  fc.array(fc.integer({ min: 0, max: 255 }), { minLength: length, maxLength: length });
const NETWORKS = ["10.20.0.0/16", "10.0.0.0/8", "172.16.0.0/12", "192.168.7.0/25", "100.64.0.0/10"].concat(
  ["fd00:1::/32", "fc00::/7", "fd00::/16"],
);
/** Addresses in and beside the networks, forms that embed IPv4, and what no setting lets in. */
const v4 = fc.tuple(
  fc.constantFrom("10.20", "10.21", "172.31", "192.168", "100.100", "127.0", "1.1"),
  octets(2),
)
  .map(([start, end]) => `${start}.${end.join(".")}`);
const v6 = fc.tuple(
  fc.constantFrom(
    "fd00:1::",
    "fd00:2::",
    "fd00:ec2::",
    "fd00:1::5efe:",
    "fe80::",
    "::ffff:",
    "64:ff9b::",
    "2002:a14::",
    "2606::",
  ),
  v4,
).map(([start, end]) => start + end);
const SPECIAL = ["127.0.0.1", "169.254.169.254", "0.0.0.0", "100.100.100.200", "168.63.129.16", "224.0.0.1"]
  .concat(
    [
      "::1",
      "::",
      "fd00:ec2::254",
      "fd20:ce::254",
      "fd00:42::42",
      "fd00:c1::a9fe:a9fe",
      "ff02::1",
      "fe80::a9fe:a9fe",
    ],
  );
const address = fc.oneof(
  { weight: 4, arbitrary: v4 },
  { weight: 4, arbitrary: v6 },
  fc.constantFrom(...SPECIAL),
);

test("allowed networks: no address is dialled that is neither public nor let in, and that for trusted URLs alone", async () => {
  let dialled = 0, inside = 0;
  const attempt = fc.record({
    networks: fc.uniqueArray(fc.constantFrom(...NETWORKS), { maxLength: 3 }),
    answers: fc.array(address, { minLength: 1, maxLength: 3 }),
    trusted: fc.boolean(),
    host: fc.constantFrom("hooks.example.com", "orders.internal"),
  });
  await fc.assert(
    fc.property(attempt, async ({ networks, answers, trusted, host }) => {
      const allowedNetworks = networksOf(networks.join());
      const rules = {
        apiHost: null,
        consoleHost: null,
        platformDomain: null,
        allowedTargets: new Set<string>(),
        allowedNetworks,
      };
      const mayDial = permits(rules), seen: string[] = [];
      const dialer: Dialer = {
        dial({ url, address }) {
          assert.ok(mayDial(url, address), "the dialler's own check agrees");
          seen.push(address);
          return Promise.resolve({ kind: "response", status: 204, retryAfter: null, body: new Uint8Array() });
        },
        close: () => Promise.resolve(),
      };
      const resolver = {
        resolve: () =>
          Promise.resolve({
            a: answers.filter((text) => !text.includes(":")),
            aaaa: answers.filter((text) => text.includes(":")),
          }),
      };
      const http = makeGuardedHttp({ rules, dialer, resolver, timers: realTimers, now: realNow });
      const url = `https://${host}/in`;
      await http.send({ url, trusted, headers: {}, body: new Uint8Array() });
      const fine = (text: string) => trusted ? addressIsPublicOrIn(text, networks) : addressIsPublic(text);
      const named = host !== "orders.internal" || trusted && networks.length > 0;
      assert.equal(seen.length, named && answers.every(fine) ? 1 : 0);
      assert.equal((await http.check(url, trusted)).ok, seen.length === 1);
      dialled += seen.length;
      inside += seen.filter((text) => !addressIsPublic(text)).length;
    }),
    runs(sized(1_000, 5_000)),
  );
  assert.ok(inside > sized(10, 50) && dialled > inside, `${dialled} dialled, ${inside} of them inside`);
});
