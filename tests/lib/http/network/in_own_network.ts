/** Run by `network_system_test.ts`, where /mnt/etc is /etc. One service lives through every change. */
import assert from "node:assert/strict";
import { SECOND_MS } from "../../../../lib/limits.ts";
import { expecting, makeApi, makeEndpoint, makeTenant, TYPE } from "../../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, run, startService } from "../../../e2e/process/support/process.ts";
import { eventually, pause } from "../../../support/within.ts";
import { nameServer, NOERROR, SERVFAIL, type Zone } from "../name_server.ts";
import { OK, receiver, reply } from "../support.ts";

const FILE = "/mnt/etc/resolv.conf";
const LOOPBACK_V6 = [...Array(15).fill(0), 1];
const RECORDS: Record<string, number[][]> = {
  "hooks.example.com. A": [[127, 0, 0, 1]],
  // Only IPv6 has a route.
  "several.example.com. A": [[198, 51, 100, 1]],
  "several.example.com. AAAA": [LOOPBACK_V6],
  // A black hole, a closed port, the receiver.
  "hole.example.com. A": [[192, 0, 2, 2], [127, 0, 0, 2], [127, 0, 0, 1]],
  "nowhere.example.com. AAAA": [[0x20, 1, 0x0d, 0xb8, ...Array(11).fill(0), 1]],
};
const working: Zone = (name, type) => ({ rcode: NOERROR, data: RECORDS[`${name} ${type}`] ?? [] });

await using rx = await receiver(reply(OK), { alsoOn: "::1" });
const hosts = ["hooks", "several", "hole", "nowhere"].map((name) => `${name}.example.com:${rx.port}`);
await using place = await makePlace({ PM_ALLOWED_TARGETS: hosts.join(), PM_LOG: "info" });
await using service = await startService(place.env);
const call = makeApi(place.env.PM_PORT!, FIRST_KEY), tenant = await makeTenant(call, "acme");
const { id } = await makeEndpoint(call, tenant, `http://${hosts[0]}/`);

const test = (endpoint: string = id) => call("POST", `/v1/webhooks/${endpoint}/test`);
const notes = async (): Promise<string> => (await call("GET", "/health")).body.notes.join();
const until = (what: string, look: () => Promise<boolean>) =>
  eventually(what, look, 20_000, () => pause(200));
const delivers = (what: string) => until(what, async () => (await test()).body.status === "succeeded");
const doctor = async (): Promise<string> =>
  (await run("pylota-webhooks", place.env, ["doctor", "--skip", "endpoints"])).stdout;

async function fails(reason: string, words: RegExp, readyStatus: number): Promise<void> {
  await until(reason, async () => (await test()).status === 503 && words.test(await notes()));
  await service.says(new RegExp(`"event":"dns_fails_here","reason":"${reason}"`));
  const ready = await call("GET", "/ready");
  assert.equal(ready.status, readyStatus, ready.text);
  assert.match(ready.text, words);
}

// Without a name server. It is said before any delivery, and an unreadable file makes the instance unready.
await until("the missing file is noticed", async () => /resolv.conf is missing/.test(await notes()));
assert.equal((await call("GET", "/ready")).status, 200);
await Deno.mkdir(FILE);
await until("it is unready", async () => (await call("GET", "/ready")).status === 503);
const [findings] = await Promise.all([
  doctor(),
  fails("resolv_conf_unreadable", /resolv.conf cannot be read/, 503),
]);
assert.match(findings, /resolv.conf cannot be read/);
await Deno.remove(FILE);
await Deno.writeTextFile(FILE, "search example.com\n");
let byDefault = working;
await using _default = await nameServer((name, type) => byDefault(name, type), 53);
await until("it is ready again by itself", async () => (await call("GET", "/ready")).status === 200);
await delivers("through the default server");
await Deno.writeTextFile(FILE, "nameserver 0.0.0.0\n");
await pause(SECOND_MS);
assert.equal((await test()).body.status, "succeeded");
byDefault = () => ({ rcode: SERVFAIL });

// Each file names another server, so that a delivery shows that this file is in force.
const FILES: [server: string, text: string][] = [
  ["127.0.0.2", "options no-aaaa strict-error unheard-of:1\nnameserver 127.0.0.2\n"],
  ["127.0.0.3", "; ours\r\nnameserver 127.0.0.99 # closed\r\nnameserver 127.0.0.3\r\nlookup file\r\n"],
  ["fe80::53%hole", "nameserver fe80::53%hole\n"],
];
for (const [address, text] of FILES) {
  await using dns = await nameServer(working, 53, address);
  await Deno.writeTextFile(FILE, text);
  await pause(SECOND_MS); // the file is read again after this time
  assert.equal((await test()).body.status, "succeeded", text);
  if (text.includes("no-aaaa")) assert.ok(!dns.asked.includes("hooks.example.com. AAAA"));
}

// The upstream server is gone.
let zone: Zone = () => ({ rcode: SERVFAIL });
await using _dns = await nameServer((name, type) => zone(name, type), 53, "127.0.0.4");
await Deno.writeTextFile(FILE, "nameserver 127.0.0.4\n");
await pause(SECOND_MS);
await fails("dns_servfail", /SERVFAIL for every name/, 200);
const attempts = async () => (await call("GET", `/v1/webhooks/${id}/deliveries?limit=100`)).body.data.length;
const before = await attempts();
await call("PUT", `/v1/event-types/${TYPE}`, { description: "Paid." });
const { event } = await expecting(
  201,
  call("POST", "/v1/events", { tenant, type: TYPE, data: { n: "1" } }),
);
await service.says(new RegExp(`"reason":"dns_servfail".*"event_id":"${event.id}"`));
assert.equal(await attempts(), before);
assert.match(await doctor(), /SERVFAIL for every name/);
zone = working;
await until("the note is gone", async () => !/DNS/.test(await notes()));
await service.says(/"reason":"dns_servfail"[^]*"event":"dns_works_again"/);

// Fallback, as the stored exchange shows it.
async function exchangeWith(host: string) {
  const endpoint = await makeEndpoint(call, tenant, `http://${host}/`), { body } = await test(endpoint.id);
  const { cause, request } = await expecting(
    200,
    call("GET", `/v1/webhooks/${endpoint.id}/deliveries/${body.id}`),
  );
  const failed = request.failed_addresses?.map((one: Record<string, string>) =>
    `${one.address} ${one.cause}`
  );
  return [cause, request.address, failed];
}
assert.deepEqual(await exchangeWith(hosts[3]!), ["no_route", "2001:db8::1", undefined]);
assert.deepEqual(await exchangeWith(hosts[1]!), [null, "::1", ["198.51.100.1 no_route"]]);
assert.deepEqual(await exchangeWith(hosts[2]!), [
  null,
  "127.0.0.1",
  ["192.0.2.2 connect_timeout", "127.0.0.2 connection_refused"],
]);
