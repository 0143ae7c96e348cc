/**
 * The process that is every host of the fleet and their DNS server. It runs on Node inside the namespace, in a folder
 * with `hosts.json`, `cert.pem` and `key.pem`. It prints the port on which `client.ts` asks what it has seen.
 */
import dgram from "node:dgram";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import http from "node:http";
import net from "node:net";
import tls from "node:tls";
import packet from "dns-packet";
import { seeded } from "../../../tests/support/manual_time.ts";
import { nowMs } from "../../payload.ts";
import { addressOf, DOMAIN, type Host, hostNameOf } from "./hosts.ts";
import { type HostCounts, Receiver } from "./receiver.ts";

export type Arrival = [event: number, atMs: number];

/** Totals since the start of the process. */
export interface FleetCounts {
  atMs: number;
  dnsQueries: number;
  hosts: HostCounts[];
}

const TTL_SECONDS = 60, NXDOMAIN = 3, LISTEN_BACKLOG = 4_096;
/** An empty answer carries this record, which says how long it may be cached (RFC 2308). */
const SOA = {
  type: "SOA",
  name: DOMAIN,
  ttl: TTL_SECONDS,
  data: { mname: DOMAIN, rname: DOMAIN, minimum: TTL_SECONDS },
};

const { hosts, seed }: { hosts: Host[]; seed: number } = JSON.parse(readFileSync("hosts.json", "utf8"));
const arrivals: Arrival[] = [], seeds = seeded(seed);
const receivers = new Map(hosts.map((host, tenant) => [
  addressOf(tenant),
  new Receiver(host, seeded(seeds() * 2 ** 32), (event) => arrivals.push([event, nowMs()])),
]));
let dnsQueries = 0;

async function serveDns(): Promise<void> {
  const addresses = new Map(hosts.map((_, tenant) => [hostNameOf(tenant), addressOf(tenant)]));
  const socket = dgram.createSocket({ type: "udp4", recvBufferSize: 4 * 2 ** 20 }, (query, from) => {
    dnsQueries++;
    const { id, questions } = packet.decode(query), { name, type } = questions[0];
    const data = addresses.get(name.toLowerCase());
    const flags = packet.RECURSION_DESIRED | packet.RECURSION_AVAILABLE | (data ? 0 : NXDOMAIN);
    const records = data && type === "A"
      ? { answers: [{ type, name, ttl: TTL_SECONDS, data }] }
      : { authorities: [SOA] };
    socket.send(
      packet.encode({ type: "response", id, flags, questions, ...records }),
      from.port,
      from.address,
    );
  });
  await once(socket.bind(53, "127.0.0.1"), "listening");
}

async function serveHosts(): Promise<void> {
  const secure = tls.createServer(
    { cert: readFileSync("cert.pem"), key: readFileSync("key.pem") },
    (socket) => {
      receivers.get(socket.localAddress!)!.accept(socket, socket.isSessionReused());
    },
  );
  for (const [address, { host }] of receivers) {
    if (host.state === "down") continue;
    const listener = net.createServer({ noDelay: true }, (socket) => secure.emit("connection", socket));
    await once(listener.listen(443, address, LISTEN_BACKLOG), "listening");
  }
}

const counts = (): FleetCounts => ({
  atMs: nowMs(),
  dnsQueries,
  hosts: Array.from(receivers.values(), (receiver) => receiver.counts()),
});

await serveDns();
await serveHosts();
const control = http.createServer({ keepAliveTimeout: 0 }, ({ url }, response) => {
  response.setHeader("content-type", "application/json");
  response.end(JSON.stringify(url === "/arrivals" ? arrivals.splice(0) : counts()));
});
await once(control.listen(0, "127.0.0.1"), "listening");
console.log(`READY ${(control.address() as net.AddressInfo).port}`);
