/** Runs pieces of a response through a real `Connection` and reader, on a stream instead of a socket. */
import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { ResponseReader } from "../../../../lib/http/response/response_reader.ts";
import { realTimers } from "../../../../lib/runtime/ports.ts";
import { Connection } from "../../../../runtimes/shared/dialer/dialer_connection.ts";
import { turn } from "../../../support/within.ts";

export interface Parsed {
  /** 0: there was none. */
  status: number;
  retryAfter: string | null;
  body: string;
  fault: string | null;
  /** The connection would carry another request. */
  reusable: boolean;
}

const text = (bytes: Uint8Array): string => Buffer.from(bytes).toString("latin1");

/** Each piece is a read of its own. After the last one the receiver closes the connection. */
export async function parse(
  pieces: readonly string[],
  pace = () => Promise.resolve(),
): Promise<Parsed> {
  const parsed: Parsed = {
    status: 0,
    retryAfter: null,
    body: "",
    fault: null,
    reusable: false,
  };
  const stream = new Duplex({ read() {}, write: (_data, _encoding, done) => done() });
  const connection = new Connection({
    connect: (done) => queueMicrotask(() => done(null, stream as Socket)),
    clock: () => 0,
    timers: realTimers,
    turn: pace,
    afterPoll() {},
    closed() {},
  });
  let over = false, clean = false;
  const end = (keepAliveMs = 0) => {
    over = true;
    clean = keepAliveMs > 0;
    if (clean) connection.keepAlive(keepAliveMs);
    else void connection.destroy();
  };
  const reader = new ResponseReader({
    takeHead(status, fields) {
      parsed.status = status;
      parsed.retryAfter = fields().find(([name]) => name === "retry-after")?.[1] ?? null;
    },
    takeBody: (data) => parsed.body += text(data),
    complete: end,
    stop: (fault) => (parsed.fault = fault, end()),
  });
  await new Promise<void>((written) =>
    connection.send({
      url: "http://hooks.example.com/",
      head: "POST / HTTP/1.1\r\n\r\n",
      body: new Uint8Array(0),
      begin: () => (written(), reader),
      waits() {},
      fail: () => (reader.finish(), end()),
    })
  );
  for (const piece of pieces) {
    if (piece !== "" && !stream.destroyed) stream.push(Buffer.from(piece, "latin1"));
    await turn();
  }
  parsed.reusable = clean && !stream.destroyed;
  stream.push(null);
  for (let i = 0; i < 10 && !over; i++) await turn();
  if (!over) throw new Error("the response did not end with its connection");
  await connection.destroy();
  return parsed;
}
