/**
 * A stub resolver: one DNS question to the configured servers, over UDP, and over TCP when the response is truncated.
 * Unlike the runtimes' resolvers, it tells each response's code and TTL, and needs no socket for each query.
 */
import { Buffer } from "node:buffer";
import packet from "dns-packet";
import { SECOND_MS } from "../../../lib/limits.ts";
import { realRandom, type TimerId, type Timers } from "../../../lib/runtime/ports.ts";
import type { DnsConfig, NameServer } from "./resolv_conf.ts";
import { send } from "./transports.ts";

export type RecordType = "A" | "AAAA" | "NS";

export interface Reply {
  /** `answer`: NOERROR or NXDOMAIN. `failed`: SERVFAIL, and every code that has no name here. */
  code: "answer" | "refused" | "failed" | "silent";
  records: string[];
  /** How long the reply may be kept. Absent: it does not say. */
  ttlMs?: number | undefined;
}

/** What is used of a message of `dns-packet`. */
interface Message {
  id: number;
  type: string;
  rcode: string;
  flag_tc: boolean;
  questions: { name: string; type: string }[];
  answers: { type: string; ttl: number; data: unknown }[];
  authorities: { type: string; ttl: number; data: { minimum: number } }[];
}

export const SILENT: Reply = { code: "silent", records: [] };
const CODES: Record<string, Reply["code"]> = { NOERROR: "answer", NXDOMAIN: "answer", REFUSED: "refused" };
/** Queries for one question, spread over the servers. */
const MAX_QUERIES = 4;

/**
 * Asks the next server when one fails, and also when it is slow. The first answer wins. Never rejects.
 * @param name rooted
 */
export function askServers(
  name: string,
  type: RecordType,
  ms: number,
  { servers, tcpOnly }: DnsConfig,
  timers: Timers,
): Promise<Reply> {
  return new Promise((resolve) => {
    const closers: (() => void)[] = [], failed = new Set<NameServer>();
    let reply = SILENT, sent = 0, over = false, resend: TimerId | null = null;
    const deadline = timers.after(ms, () => end(reply));

    function end(result: Reply): void {
      over = true;
      timers.cancel(deadline);
      if (resend !== null) timers.cancel(resend);
      for (const close of closers) close();
      resolve(result);
    }

    function sendNext(): void {
      if (resend !== null) timers.cancel(resend);
      if (failed.size === servers.length) return end(reply);
      if (sent >= Math.max(MAX_QUERIES, servers.length)) return;
      const server = servers[sent++ % servers.length]!;
      if (failed.has(server)) return sendNext();
      resend = timers.after(Math.min(SECOND_MS, ms / MAX_QUERIES), sendNext);
      query(server, tcpOnly);
    }

    function query(server: NameServer, overTcp: boolean): void {
      const id = Buffer.from(realRandom.bytes(2)).readUInt16BE();
      const giveUp = (): void => {
        if (over || failed.has(server)) return;
        failed.add(server);
        sendNext();
      };
      const received = (bytes: Uint8Array): void => {
        const message = over ? null : responseTo(id, name, type, bytes);
        if (message === null) return;
        if (message.flag_tc && !overTcp) return query(server, true);
        const code = CODES[message.rcode] ?? "failed";
        if (code === "answer") {
          return end({ code, records: recordsOf(message, type), ttlMs: ttlMsOf(message) });
        }
        if (reply.code !== "failed") reply = { code, records: [] };
        giveUp();
      };
      try {
        const bytes = packet.encode({
          id,
          type: "query",
          flags: packet.RECURSION_DESIRED,
          questions: [{ name, type }],
        });
        closers.push(send(overTcp ? "tcp" : "udp", server, { query: bytes, received, failed: giveUp }));
      } catch {
        giveUp(); // this platform has no such sockets
      }
    }

    sendNext();
  });
}

/** Null: the bytes are no response to this question. A truncated one may end anywhere, and counts by its header. */
function responseTo(id: number, name: string, type: RecordType, bytes: Uint8Array): Message | null {
  try {
    const whole = Buffer.from(bytes), truncated = (whole[2]! & 2) !== 0;
    const message: Message = packet.decode(truncated ? whole.fill(0, 6, 12) : whole);
    const [question] = message.questions, unrooted = (text: string) => text.toLowerCase().replace(/\.$/, "");
    const matches = question === undefined
      ? CODES[message.rcode] !== "answer" // some servers refuse with a bare header
      : question.type === type && unrooted(question.name) === unrooted(name);
    return message.id === id && message.type === "response" && matches ? message : null;
  } catch {
    return null;
  }
}

const recordsOf = ({ answers }: Message, type: RecordType): string[] => [
  ...new Set(answers.filter((record) => record.type === type).map(({ data }) => String(data))),
];

/** The shortest TTL, that of each CNAME included. An answer without records has its TTL in the SOA record (RFC 2308). */
function ttlMsOf({ answers, authorities }: Message): number | undefined {
  const negative = authorities.flatMap(({ type, ttl, data }) => type === "SOA" ? [ttl, data.minimum] : []);
  const seconds = [...answers.map(({ ttl }) => ttl), ...negative];
  return seconds.length === 0 ? undefined : Math.min(...seconds) * SECOND_MS;
}
