/** `PM_EGRESS_PROXY` and `PM_EGRESS_ADDRESSES`. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { inspect } from "node:util";
import { parseConfig } from "../../support/settings.ts";

Deno.test("PM_EGRESS_PROXY takes a URL as providers and people write it, and no dump shows its login", () => {
  for (
    const [text, host, port, login] of [
      ["http://proxy.example.com:3128", "proxy.example.com", 3128, null],
      ['"HTTP://Proxy.Example.com/"\r', "proxy.example.com", 80, null],
      ["squid:3128", "squid", 3128, null],
      ["http://u:hunter2@[fd00::1]:8888/", "fd00::1", 8888, "u:hunter2"],
      ["http://u%40corp:hunter2%2F%C3%A9@10.0.0.1:1", "10.0.0.1", 1, "u@corp:hunter2/é"],
      ["http://u:hunter2@/#?:é100%@10.0.0.1:1", "10.0.0.1", 1, "u:hunter2@/#?:é100%"],
      ["http://hunter2@10.0.0.1:1", "10.0.0.1", 1, "hunter2:"],
    ]
  ) {
    const config = parseConfig({ PM_EGRESS_PROXY: text }), { proxy } = config.egress;
    const header = login && `Basic ${Buffer.from(login).toString("base64")}`;
    assert.deepEqual([proxy.host, proxy.port, proxy.authorization()], [host, port, header], text);
    assert.doesNotMatch(inspect(config, { depth: 9 }) + JSON.stringify(config), /hunter2|Basic/);
  }
});

Deno.test("a wrong egress setting refuses the start, without repeating the password", () => {
  for (
    const [env, message] of [
      [
        { PM_EGRESS_PROXY: "https://u:hunter2@proxy.example.com" },
        /HTTPS and SOCKS proxies are not supported/,
      ],
      [{ PM_EGRESS_PROXY: "socks5h://u:hunter2@proxy.example.com:1080" }, /HTTPS and SOCKS/],
      [{ PM_EGRESS_PROXY: "http://u:hunter2@proxy.example.com/proxy.pac" }, /without a path/],
      [{ PM_EGRESS_PROXY: "http://u:hunter2@proxy.example.com:70000" }, /a port from 1 to 65535/],
      [{ PM_EGRESS_PROXY: "http://u:hunter2" }, /PM_EGRESS_PROXY must be a URL/],
      [{ PM_EGRESS_PROXY: "off" }, /PM_EGRESS_PROXY must be a URL/],
      [{ PM_EGRESS_PROXY: "squid:3128", PM_HTTP_TRANSPORT: "fetch" }, /would bypass the proxy/],
      [{ PM_EGRESS_ADDRESSES: "203.0.113.7,nat.example.com" }, /comma list of IP addresses/],
      [{ PM_EGRESS_ADDRESSES: "," }, /comma list of IP addresses/],
    ]
  ) {
    assert.throws(
      () => parseConfig(env),
      (error) => message.test(error.message) && !error.message.includes("hunter2"),
    );
  }
});

Deno.test("PM_EGRESS_ADDRESSES takes commas or spaces, and other proxy variables are noted", () => {
  const env = {
    PM_EGRESS_ADDRESSES: "203.0.113.7, 2001:db8::/64 203.0.113.7,",
    https_proxy: "p:1",
    HTTP_PROXY: "",
  };
  assert.deepEqual(parseConfig(env).egress, {
    proxy: null,
    addresses: ["203.0.113.7", "2001:db8::/64"],
    ignoredVariables: ["https_proxy"],
  });
});
