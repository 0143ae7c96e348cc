/**
 * The far side of every measure, in a process of its own: HTTP/1.1 framing by hand on `node:net`, so that it takes as little
 * as possible of the machine. Prints its port.
 *
 * `POST /hook/…` answers 204, and `POST /hang/…` never answers. `GET /stats` → `Stats`. `GET /arrived?unique=N` answers when N
 * different deliveries have arrived, so that nobody has to ask again and again while the machine is measured. `POST /reset`
 * forgets. `POST /listen?count=N` opens N more ports, and returns them.
 * One signature in 64 is checked with the real secret.
 */
import { Buffer } from "node:buffer";
import net from "node:net";
import { header, isSigned, readRequests } from "./http/requests.ts";
import { nowMs, type Spread, spread } from "./payload.ts";

export interface Stats {
  posts: number;
  /** Different (path, webhook-id). */
  unique: number;
  repeats: number;
  /** Of the bodies of the unique ones. */
  bytes: number;
  checked: number;
  bad: number;
  hung: number;
  /** Wall clock in ms of the last unique POST; 0: none. */
  last: number;
  /** `sent_at` to receipt, ms. */
  latency: Spread;
}

const NO_CONTENT = Buffer.from("HTTP/1.1 204 No Content\r\n\r\n");
const SENT_AT = Buffer.from('"sent_at":');

let seen: Set<string>, latencies: number[];
let counts: Omit<Stats, "unique" | "latency">;
let waiting: { unique: number; socket: net.Socket }[] = [];

function reset(): void {
  seen = new Set();
  latencies = [];
  counts = { posts: 0, repeats: 0, bytes: 0, checked: 0, bad: 0, hung: 0, last: 0 };
}

const stats = (): Stats => ({ ...counts, unique: seen.size, latency: spread(latencies) });

function count(path: string, head: string, body: Buffer): void {
  const at = nowMs();
  const id = header(head, "webhook-id");
  const name = path + id;
  counts.posts++;
  if (seen.has(name)) {
    counts.repeats++;
    return;
  }
  seen.add(name);
  counts.bytes += body.length;
  counts.last = at;
  if (waiting.some(({ unique }) => unique === seen.size)) tellArrived();
  const mark = body.indexOf(SENT_AT);
  if (mark >= 0) latencies.push(at - parseFloat(body.toString("latin1", mark + SENT_AT.length, mark + 40)));
  if ((counts.posts & 63) !== 1) return;
  counts.checked++;
  if (!isSigned(head, body)) counts.bad++;
}

function tellArrived(): void {
  const told = waiting.filter(({ unique }) => unique <= seen.size);
  waiting = waiting.filter((one) => !told.includes(one));
  for (const { socket } of told) socket.write(NO_CONTENT);
}

function answer(socket: net.Socket, path: string, head: string, body: Buffer): void {
  if (path.startsWith("/arrived")) {
    waiting.push({ unique: Number(path.split("unique=")[1]), socket });
    tellArrived();
  } else if (path === "/stats" || path === "/reset") {
    if (path === "/reset") reset();
    writeJson(socket, stats());
  } else if (path.startsWith("/listen?")) {
    const ports = Array.from({ length: Number(path.split("count=")[1]) }, listen);
    void Promise.all(ports).then((all) => writeJson(socket, all));
  } else if (path.startsWith("/hang/")) counts.hung++;
  else {
    count(path, head, body);
    socket.write(NO_CONTENT);
  }
}

function writeJson(socket: net.Socket, value: unknown): void {
  const text = JSON.stringify(value);
  socket.write(
    `HTTP/1.1 200 OK\r\ncontent-type: application/json\r\ncontent-length: ${text.length}\r\n\r\n${text}`,
  );
}

const serve = (socket: net.Socket): void =>
  readRequests(socket, (path, head, body) => answer(socket, path, head, body));

/** Opens a free port. */
function listen(): Promise<number> {
  const server = net.createServer({ noDelay: true }, serve);
  return new Promise((resolve) =>
    server.listen(0, "127.0.0.1", 1_024, () => resolve((server.address() as net.AddressInfo).port))
  );
}

if (import.meta.main) {
  reset();
  console.log(`READY ${await listen()}`);
}
