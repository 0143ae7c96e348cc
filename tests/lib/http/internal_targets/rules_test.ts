/** PM_INTERNAL_TARGETS without a service: its entries, the addresses that it may lead to, and short names. */
import assert from "node:assert/strict";
import { internalUrlOf, judgeInternalAnswers } from "../../../../lib/http/ssrf/internal_targets.ts";
import { parseResolvConf } from "../../../../runtimes/shared/dns/resolv_conf.ts";
import { searchList } from "../../../../runtimes/shared/dns/search_list.ts";
import { parseConfig } from "../../../support/settings.ts";

Deno.test("internal targets: only the exact host and port of an entry match", () => {
  const rules = parseConfig({
    PM_INTERNAL_TARGETS: "N8N:5678, my_app:80,x.ns.svc.cluster.local:443,[FD00:0::7]:81",
  });
  for (
    const url of [
      "http://n8n:5678/a",
      "https://N8n:5678",
      "http://my_app/",
      "https://x.ns.svc.cluster.local",
      "http://[fd00::7]:81/",
    ]
  ) {
    assert.ok(internalUrlOf(url, rules), url);
  }
  for (
    const url of [
      "http://n8n:5679",
      "https://my_app/",
      "http://a.n8n:5678",
      "http://n8n.:5678",
      "ftp://n8n:5678",
      "http://a@n8n:5678",
      "https://hooks.example.com",
    ]
  ) {
    assert.equal(internalUrlOf(url, rules), null, url);
  }
});

Deno.test("internal targets: a bad entry stops the start, and the message names it", () => {
  const cases: [entries: string[], fault: RegExp, env?: Record<string, string>][] = [
    [
      ["n8n", "n8n:0", "n8n:65536", "*.svc:80", "::1:80", "012.0.0.1:80", "a..b:80", "a:1,,b:2", ","],
      /is not one exact host/,
    ],
    [["http://me:hunter2@n8n:5678", "10.0.0.0/8"], /^(?![^]*hunter2)[^]*entry 1 has a scheme/],
    [
      ["169.254.169.254:80", "[fd00:ec2::254]:80", "203.0.113.7:80", "0.0.0.0:80"],
      /not a private or loopback/,
    ],
    [["localhost:8000", "127.0.0.2:8000", "[::1]:8000"], /that is this service/],
    [["localhost:9"], /that is this service/, { PM_PORT: "9" }],
    [["hooks.example.com:443"], /that is this service/, { PM_PUBLIC_URL: "https://hooks.example.com" }],
    [["n8n:5678"], /must not be set with PM_HTTP_TRANSPORT=fetch/, { PM_HTTP_TRANSPORT: "fetch" }],
  ];
  for (const [entries, fault, env] of cases) {
    for (const entry of entries) {
      assert.throws(() => parseConfig({ ...env, PM_INTERNAL_TARGETS: entry }), fault, entry);
    }
  }
});

Deno.test("D3: an internal target is private or loopback, and neither metadata nor this service", () => {
  const accepts = (
    port: number,
    answers: string[],
    own: string[] | null = ["10.0.0.2", "fd00::2"],
  ): boolean =>
    judgeInternalAnswers(new URL(`http://app:${port}`), answers, {
      ...parseConfig({}),
      listener: { port: () => 8000, addresses: () => own },
    }).ok;
  for (const ip of ["127.0.0.1", "127.1.2.3", "::1", "10.0.0.2", "fd00:0::2"]) {
    assert.deepEqual([accepts(3000, [ip]), accepts(8000, [ip])], [true, false], ip);
  }
  const metadata = [
    "169.254.169.254",
    "100.100.100.200",
    "168.63.129.16",
    "fd00:ec2::254",
    "fd00::a9fe:a9fe",
  ];
  const others = ["1.1.1.1", "0.0.0.0", "::", "fe80::1", "fd00::1%eth0", "010.0.0.1", "app"];
  const embedding = ["::ffff:127.0.0.1", "fd00::5efe:a00:1", "64:ff9b::a00:1"];
  for (const ip of [...metadata, ...others, ...embedding]) assert.ok(!accepts(3000, ["10.0.0.3", ip]), ip);
  assert.ok(accepts(3000, ["10.0.0.1", "64:ff9b::a00:1"]), "DNS64");
  assert.ok(accepts(8000, ["10.0.0.3"]), "another machine may use the same port");
  assert.ok(!accepts(8000, ["10.0.0.3"], null), "unless this machine's addresses are unknown");
});

Deno.test("internal targets: a short name follows the search domains and ndots", () => {
  const pod = parseResolvConf("domain old\nsearch ns.svc.local. svc.local\noptions ndots:5");
  assert.deepEqual(searchList("a.b", pod), ["a.b.ns.svc.local", "a.b.svc.local", "a.b"]);
  assert.equal(searchList("a.b.svc.local", pod)[0], "a.b.svc.local");
  assert.deepEqual(searchList("a", parseResolvConf("search lan\noptions ndots:0")), ["a", "a.lan"]);
  assert.deepEqual(searchList("a", parseResolvConf("search lan")), ["a.lan", "a"]);
  assert.deepEqual(searchList("a", parseResolvConf("search .")), ["a"]);
});
