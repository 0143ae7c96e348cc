/**
 * Carries DNS messages to a name server on a bounded number of sockets. The bounds are those of the whole process, like
 * its file descriptors. Concurrent queries share sockets, so no query waits for names whose servers hang.
 */
import { Buffer } from "node:buffer";
import dgram from "node:dgram";
import net from "node:net";
import ipaddr from "ipaddr.js";
import { realRandom } from "../../../lib/runtime/ports.ts";
import { DNS_SOCKETS } from "../../../lib/settings/descriptor_budget.ts";
import type { NameServer } from "./resolv_conf.ts";

export interface Transaction {
  /** Begins with its id, in two bytes. */
  query: Buffer;
  /** Takes each message with that id. Ids are random and may coincide, so it must check the question. */
  received(response: Buffer): void;
  failed(): void;
}

type Protocol = keyof typeof DNS_SOCKETS;

/**
 * While there is room, a socket carries no more queries than this. Over UDP a new socket has a new random source port
 * (RFC 5452). Over TCP some servers answer pipelined queries one after the other.
 */
const QUERIES_PER_SOCKET: Record<Protocol, number> = { udp: 16, tcp: 1 };
const channels: Record<Protocol, Set<Channel>> = { udp: new Set(), tcp: new Set() };

/** @returns what ends the transaction @throws where the platform has no such sockets */
export function send(protocol: Protocol, server: NameServer, transaction: Transaction): () => void {
  const all = channels[protocol];
  const own = [...all].filter(({ server: { address, port } }) =>
    address === server.address && port === server.port
  );
  const shared = all.size >= DNS_SOCKETS[protocol]
    ? own[Math.floor(realRandom.unit() * own.length)]
    : own.find(({ sent }) => sent < QUERIES_PER_SOCKET[protocol]);
  return (shared ?? new Channel(protocol, server)).add(transaction); // each server gets at least one
}

interface Wire {
  write(query: Buffer): void;
  close(): void;
}

/** One socket with its open transactions. It closes with the last of them. */
class Channel {
  sent = 0;
  readonly #byId = new Map<number, Transaction[]>();
  readonly #wire: Wire;

  constructor(readonly protocol: Protocol, readonly server: NameServer) {
    this.#wire = (protocol === "udp" ? openUdp : openTcp)(server, this);
    channels[protocol].add(this);
  }

  add(transaction: Transaction): () => void {
    const id = transaction.query.readUInt16BE();
    this.sent++;
    this.#wire.write(transaction.query);
    this.#byId.set(id, [...this.#byId.get(id) ?? [], transaction]);
    return () => {
      const others = this.#byId.get(id)?.filter((other) => other !== transaction) ?? [];
      if (others.length > 0) this.#byId.set(id, others);
      else this.#byId.delete(id);
      if (this.#byId.size === 0) this.#close();
    };
  }

  receive(message: Buffer): void {
    if (message.length < 2) return;
    for (const transaction of this.#byId.get(message.readUInt16BE()) ?? []) transaction.received(message);
  }

  fail(): void {
    this.#close();
    for (const transaction of [...this.#byId.values()].flat()) transaction.failed();
  }

  #close(): void {
    if (channels[this.protocol].delete(this)) this.#wire.close();
  }
}

/** On Node a connected socket reports a closed port. On Deno it does not, and takes datagrams from anywhere. */
function openUdp({ address, port }: NameServer, channel: Channel): Wire {
  const socket = dgram.createSocket(address.includes(":") ? "udp6" : "udp4");
  const transmit = (query: Buffer): void => socket.send(query, (error) => error && channel.fail());
  /** Null once the socket is connected. */
  let unsent: Buffer[] | null = [];
  socket.on("error", () => channel.fail()).on("message", (response, from) => {
    const isServer = from.address === address || canonical(from.address) === canonical(address);
    if (isServer && from.port === port) channel.receive(response);
  });
  socket.connect(port, address, (error?: Error) => {
    if (error) return channel.fail();
    unsent?.forEach(transmit);
    unsent = null;
  });
  return {
    write: (query) => unsent === null ? transmit(query) : void unsent.push(query),
    close() {
      unsent = [];
      socket.close();
    },
  };
}

const canonical = (address: string): string => ipaddr.process(address.split("%")[0]!).toNormalizedString();

/** Each message follows its length, in two bytes. */
function openTcp({ address, port }: NameServer, channel: Channel): Wire {
  const socket = net.connect({ host: address, port, noDelay: true });
  let seen = Buffer.alloc(0);
  socket.on("error", () => channel.fail()).on("close", () => channel.fail()).on(
    "data",
    (bytes: Uint8Array) => {
      seen = Buffer.concat([seen, bytes]);
      while (seen.length >= 2 && seen.length >= 2 + seen.readUInt16BE()) {
        const end = 2 + seen.readUInt16BE();
        channel.receive(seen.subarray(2, end));
        seen = seen.subarray(end);
      }
    },
  );
  return {
    write: (query) =>
      void socket.write(Buffer.concat([Uint8Array.of(query.length >> 8, query.length), query])),
    close: () => void socket.destroy(),
  };
}
