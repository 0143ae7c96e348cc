/** A name server on this machine that answers as a test says. */
import { Buffer } from "node:buffer";
import dgram from "node:dgram";
import { once } from "node:events";
import net from "node:net";
import type { Resolver, Timers } from "../../../lib/runtime/ports.ts";
import { makeResolver } from "../../../runtimes/shared/dns/resolver.ts";
import { importOnDeno, RUNTIME } from "../../support/runtime.ts";
import { within } from "../../support/within.ts";

export const NOERROR = 0, SERVFAIL = 2, NXDOMAIN = 3, REFUSED = 5;
/** A longer response over UDP is truncated. */
const MAX_UDP_BYTES = 512;
const TYPE: Record<number, string> = { 1: "A", 2: "NS", 28: "AAAA" };
/** `afterMs`: how long the answer takes. `ttl`: in seconds, at most 255, and 0 unless given. */
export type Zone = (
  name: string,
  type: string,
) => { rcode: number; data?: number[][]; afterMs?: number; ttl?: number } | "silence";

const onDeno = RUNTIME === "deno"
  ? await importOnDeno<{ makeRuntimeResolver(options: unknown): Resolver }>("runtimes/deno/resolver.ts")
  : null;

/** A resolver that asks only that server: with `Deno.resolveDns` on Deno, and with the stub resolver on Node. */
export function resolverAt(
  { nameServer }: { nameServer: { ipAddr: string; port: number } },
  timers: Timers,
): Resolver {
  return onDeno?.makeRuntimeResolver({ resolveDns: Deno.resolveDns, timers, nameServer }) ??
    makeResolver({ timers, servers: [`${nameServer.ipAddr}:${nameServer.port}`] });
}

/** @param port any free one unless told */
export async function nameServer(zone: Zone, port = 0, address = "127.0.0.1") {
  const socket = dgram.createSocket(address.includes(":") ? "udp6" : "udp4");
  const asked: string[] = [], clientPorts = new Set<number>();
  const waiting: (() => void)[] = [];
  const late = new Set<ReturnType<typeof setTimeout>>();
  const respond = (query: Uint8Array, maxBytes: number, write: (response: Uint8Array) => void) => {
    let at = 12;
    const labels: string[] = [];
    for (; query[at] !== 0; at += query[at]! + 1) {
      labels.push(String.fromCharCode(...query.subarray(at + 1, at + 1 + query[at]!)));
    }
    const type = TYPE[query[at + 2]!] ?? "?";
    const question = query.subarray(12, at + 5);
    const name = labels.join(".") + ".";
    asked.push(`${name} ${type}`);
    waiting.splice(0).forEach((go) => go());
    const answer = zone(name, type);
    if (answer === "silence") return;
    const records = (answer.data ?? []).map((
      data,
    ) => [0xc0, 12, 0, query[at + 2]!, 0, 1, 0, 0, 0, answer.ttl ?? 0, 0, data.length, ...data]);
    const header = [query[0]!, query[1]!, 0x81, 0x80 | answer.rcode, 0, 1, 0, records.length, 0, 0, 0, 0];
    const whole = [...header, ...question, ...records.flat()];
    const truncated = [...header.with(2, 0x83).with(7, 0), ...question];
    const send = () => write(new Uint8Array(whole.length > maxBytes ? truncated : whole));
    if (answer.afterMs === undefined) send();
    else late.add(setTimeout(send, answer.afterMs));
  };
  socket.on("message", (query: Uint8Array, from) => {
    clientPorts.add(from.port);
    respond(query, MAX_UDP_BYTES, (response) => socket.send(response, from.port, from.address));
  });
  await new Promise<void>((ready) => socket.bind(port, address, () => ready()));
  return {
    nameServer: { ipAddr: "127.0.0.1", port: socket.address().port },
    asked,
    clientPorts,
    /** Listens on the same port for TCP, where each message follows its length. */
    async alsoOverTcp() {
      const open: net.Socket[] = [];
      const server = net.createServer((client) => {
        open.push(client);
        let seen = Buffer.alloc(0);
        client.on("error", () => {}).on("data", (bytes: Uint8Array) => {
          seen = Buffer.concat([seen, bytes]);
          for (
            let end;
            seen.length >= 2 && seen.length >= (end = 2 + seen.readUInt16BE());
            seen = seen.subarray(end)
          ) {
            respond(seen.subarray(2, end), Infinity, (response) => {
              client.write(Uint8Array.of(response.length >> 8, response.length, ...response));
            });
          }
        });
      });
      await once(server.listen(socket.address().port, "127.0.0.1"), "listening");
      return {
        [Symbol.asyncDispose]: () => (open.forEach((one) => one.destroy()), server[Symbol.asyncDispose]()),
      };
    },
    async arrived(question: string) {
      while (!asked.includes(question)) {
        await within(`it is asked for ${question}`, new Promise<void>((go) => waiting.push(go)));
      }
    },
    [Symbol.asyncDispose]: () => {
      for (const timer of late) clearTimeout(timer);
      return new Promise<void>((done) => socket.close(() => done()));
    },
  };
}
