/** What a client without a key can hold: connections, half-sent requests, answers it does not take. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers";
import { rangeOf } from "../../../lib/listen/client.ts";
import { realTimers, type TimerId } from "../../../lib/runtime/ports.ts";
import { eventually, rest, within } from "../../support/within.ts";
import { echoPath, get, HEAD, PATIENT, serve } from "../../lib/listen/server.ts";

test("connections: who opens too many loses his oldest, and the newest is answered", async () => {
  await using served = await serve(echoPath, {
    limits: { ...PATIENT, connectionsPerClient: 3 },
  });
  const half = [];
  for (let i = 0; i < 3; i++) half.push(await served.connect("GET / HTTP/1.1\r\nHos"));
  const neighbour = await served.connect(get("/neighbour"));
  await neighbour.until(/<\/neighbour>/);
  assert.equal(await half[0]!.ended(), "");
  await half[2]!.send("t: a\r\n\r\n");
  await half[2]!.until(/<\/>/);
});

test("connections: where all have work, a new one is refused", async () => {
  const answer = Promise.withResolvers<Response>();
  let asked = 0;
  await using served = await serve(() => (asked++, answer.promise), {
    limits: { ...PATIENT, connections: 1 },
  });
  const busy = await served.connect(get("/"));
  await eventually("the request is under way", () => asked === 1);
  assert.equal(await (await served.connect(get("/"))).ended().catch(() => ""), "");
  answer.resolve(new Response("done"));
  await busy.until(/done/);
});

test("connections: an answer that the client does not take is given up", async () => {
  const long = new Uint8Array(50_000_000);
  await using served = await serve(() => Promise.resolve(new Response(long)), {
    limits: { ...PATIENT, pieceMs: 200, connections: 1 },
  });
  await served.connect(get("/"));
  await eventually("its place is free again", async () => {
    const next = await served.connect(get("/")).catch(() => null);
    return await next?.until(/200 OK/).then(() => true, () => false) === true;
  });
});

test("connections: requests sent ahead are answered one after the other, in order", async () => {
  let underWay = 0, most = 0;
  await using served = await serve(async (request) => {
    most = Math.max(most, ++underWay);
    await request.text();
    underWay--;
    return await echoPath(request);
  });
  const post = `POST /2 HTTP/1.1\r\n${HEAD}Content-Length: 2\r\n\r\nhi`;
  const line = await served.connect(get("/1") + post + get("/3", "Connection: close\r\n"));
  assert.match(await line.ended(), /<\/1>[^]*<\/2>[^]*<\/3>$/);
  assert.equal(most, 1);
});

test("connections: what was sent behind the last answer of a connection is not done", async () => {
  const asked: string[] = [], first = Promise.withResolvers<void>();
  await using served = await serve(async (request) => {
    asked.push(new URL(request.url).pathname);
    await first.promise;
    return await echoPath(request);
  });
  const refused = await served.connect(get("/a/../b") + get("/behind"));
  assert.match(await refused.ended(), /^HTTP\/1.1 400/);
  const stopped = await served.connect(get("/last") + get("/behind"));
  await eventually("the first one is under way", () => asked.length === 1);
  const closed = served.server.close();
  first.resolve();
  assert.match(await stopped.ended(), /<\/last>$/);
  await within("the server is closed", closed);
  assert.deepEqual(asked, ["/last"]);
});

test("connections: a body is invited when somebody reads it, and one that nobody reads holds nothing", async () => {
  await using served = await serve(
    async (request) => new Response(request.url.endsWith("/read") ? await request.text() : "refused"),
    { limits: { ...PATIENT, lingerMs: 100 } },
  );
  const expect = (path: string) =>
    `POST ${path} HTTP/1.1\r\n${HEAD}Expect: 100-continue\r\nContent-Length: 5\r\n\r\n`;
  const read = await served.connect(expect("/read"));
  await read.until(/^HTTP\/1.1 100 Continue\r\n\r\n$/);
  await read.send("hello");
  await read.until(/hello$/);
  const refused = await (await served.connect(expect("/no"))).ended();
  assert.match(refused, /^HTTP\/1.1 200[^]*refused$/);
  const sends = await served.connect(`POST /no HTTP/1.1\r\n${HEAD}Content-Length: 9000000\r\n\r\nx`);
  assert.match(await sends.ended(), /^HTTP\/1.1 200[^]*refused$/);
});

test("connections: a body of any length arrives whole", async () => {
  await using served = await serve(async (request) => new Response(await request.text()));
  for (const bytes of [1, 65_000, 66_000, 100_000, 130_000, 200_000, 1_000_000]) {
    const body = Array.from({ length: bytes / 10 + 1 }, (_, n) => String(n).padStart(10)).join("").slice(
      0,
      bytes,
    );
    const answer = await fetch(`http://127.0.0.1:${served.port}/`, { method: "POST", body });
    assert.ok(await answer.text() === body, `${bytes} bytes`);
  }
});

test("connections: who sent a large body that nobody reads has his next request answered", async () => {
  await using served = await serve(echoPath, { limits: { ...PATIENT, lingerMs: 60_000 } });
  const line = await served.connect(`POST /large HTTP/1.1\r\n${HEAD}Content-Length: 3000000\r\n\r\n`);
  await line.until(/<\/large>/);
  await line.send("x".repeat(3_000_000) + get("/next"));
  await line.until(/<\/next>/);
});

test("F1: of long bodies few pieces are read until the event loop has gone round", async () => {
  const rounds: (() => void)[] = [];
  const after = (ms: number, run: () => void) =>
    ms > 0 ? realTimers.after(ms, run) : (rounds.push(run), 0 as unknown as TimerId);
  let read = 0;
  const answer = async ({ body }: Request) => {
    for await (const piece of body!) read += piece.length;
    return new Response("all");
  };
  await using served = await serve(answer, { timers: { ...realTimers, after } });
  const length = 1_000_000, head = `POST / HTTP/1.1\r\n${HEAD}Content-Length: ${length}\r\n\r\n`;
  const lines = [await served.connect(head), await served.connect(head)];
  const sent = Promise.all(lines.map((line) => line.send("x".repeat(length))));
  let seen = 0;
  await eventually("the first pieces are read", () => read > 0);
  await rest(() => seen !== (seen = read));
  assert.ok(read < length, `${read} of ${2 * length} bytes were read in one round`);
  const answered = Promise.all(lines.map((line) => line.until(/all$/)));
  const goOn = eventually("all is read", () => {
    rounds.shift()?.();
    return read === 2 * length;
  });
  await Promise.all([sent, answered, goOn]);
});

test("connections: requests that two servers could read differently are refused", async () => {
  await using served = await serve(echoPath);
  const post = (headers: string, body: string) => `POST / HTTP/1.1\r\n${HEAD}${headers}\r\n\r\n${body}`;
  const table: [reason: string, text: string][] = [
    ["both lengths", post("Content-Length: 4\r\nTransfer-Encoding: chunked", "0\r\n\r\n")],
    ["two lengths", post("Content-Length: 2\r\nContent-Length: 3", "hix")],
    ["a length with a sign", post("Content-Length: +2", "hi")],
    ["a space before the colon", post("Transfer-Encoding : chunked", "0\r\n\r\n")],
    ["an unknown coding", post("Transfer-Encoding: xchunked", "0\r\n\r\n")],
    ["bare line feeds", "GET / HTTP/1.1\nHost: a\n\n"],
    ["one bare line feed", "GET / HTTP/1.1\r\nHost: a\nX: b\r\n\r\n"],
    ["a bare line feed in a chunk", post("Transfer-Encoding: chunked", "2\nhi\r\n0\r\n\r\n")],
    ["a folded header", get("/", "X: a\r\n b\r\n")],
    ["no host", "GET / HTTP/1.1\r\n\r\n"],
    ["a path that leads elsewhere", get("/tenants/../all", "Connection: close\r\n")],
    ["… or does at its end", get("/tenants/%2E%2e?a", "Connection: close\r\n")],
    ["… or has another slash", get("/tenants/..\\all", "Connection: close\r\n")],
    ["HTTP/2 without TLS", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"],
  ];
  for (const [reason, text] of table) {
    assert.match(await (await served.connect(text)).ended(), /^HTTP\/1.1 400/, reason);
  }
});

test("connections: a stop ends who waits at once, and answers who asked", async () => {
  const answer = Promise.withResolvers<Response>();
  let asked = 0;
  await using served = await serve(() => (asked++, answer.promise));
  const silent = await served.connect(),
    half = await served.connect("GET / HT"),
    busy = await served.connect(get("/"));
  await eventually("the request is under way", () => asked === 1);
  const closed = served.server.close();
  assert.equal(await silent.ended() + await half.ended(), "");
  answer.resolve(new Response("done"));
  assert.match(await busy.ended(), /connection: close[^]*done$/i);
  await within("the server is closed", closed);
});

test("connections: forwarded headers count from a proxy that is trusted, and from nobody else", async () => {
  const forwarded = get("/", "X-Forwarded-For: 192.0.2.7\r\nX-Forwarded-Proto: https\r\n");
  for (
    const [proxies, seen] of [[[], "127.0.0.1 http:"], [
      [rangeOf("127.0.0.0/8")!],
      "192.0.2.7 https:",
    ]] as const
  ) {
    await using served = await serve(
      (request, { address }) => Promise.resolve(new Response(`${address} ${new URL(request.url).protocol}`)),
      { proxies },
    );
    assert.ok((await (await served.connect(forwarded)).until(/ https?:$/)).endsWith(`\r\n${seen}`));
  }
});

test("connections: of one client behind a proxy only so many requests are under way", async () => {
  const answer = Promise.withResolvers<void>();
  let asked = 0;
  await using served = await serve(() => (asked++, answer.promise.then(() => new Response("done"))), {
    proxies: [rangeOf("127.0.0.1")!],
    limits: { ...PATIENT, connectionsPerClient: 2 },
  });
  const from = (address: string) => served.connect(get("/", `X-Forwarded-For: ${address}\r\n`));
  const taken = [await from("192.0.2.7"), await from("192.0.2.7")];
  await eventually("two are under way", () => asked === 2);
  assert.match(await (await from("192.0.2.7")).ended(), /^HTTP\/1.1 429/);
  taken.push(await from("192.0.2.8"));
  await eventually("another client's is, too", () => asked === 3);
  answer.resolve();
  for (const line of taken) await line.until(/done/);
});

test("connections: a client may burst on the paths that allow it, and on no other", async () => {
  const answer = Promise.withResolvers<void>();
  let asked = 0;
  await using served = await serve(() => (asked++, answer.promise.then(() => new Response("done"))), {
    burstPrefix: "/burst/",
    limits: { ...PATIENT, connectionsPerClient: 1, burstPerClient: 4 },
  });
  const taken = [await served.connect(get("/other"))];
  for (let i = 0; i < 2; i++) taken.push(await served.connect(get("/burst/a")));
  await eventually("three are under way", () => asked === 3);
  assert.match(await (await served.connect(get("/other"))).ended(), /^HTTP\/1.1 429/);
  answer.resolve();
  for (const line of taken) await line.until(/done/);
});

test("connections: behind a proxy a client's burst gives way to another client", async () => {
  const answer = Promise.withResolvers<void>();
  let asked = 0;
  await using served = await serve(() => (asked++, answer.promise.then(() => new Response("done"))), {
    proxies: [rangeOf("127.0.0.1")!],
    burstPrefix: "/burst/",
    limits: { ...PATIENT, connections: 5, connectionsPerClient: 1, burstPerClient: 3 },
  });
  const from = (address: string, path: string) =>
    served.connect(get(path, `X-Forwarded-For: ${address}\r\n`));
  const taken = [];
  for (let i = 1; i <= 3; i++) {
    taken.push(await from("192.0.2.7", "/burst/a"));
    await eventually("it is under way", () => asked === i);
  }
  assert.match(await (await from("192.0.2.7", "/other")).ended(), /^HTTP\/1.1 429/);
  taken.push(await from("192.0.2.8", "/burst/a"));
  assert.equal(await taken.shift()!.ended(), "");
  answer.resolve();
  for (const line of taken) await line.until(/done/);
});

test("connections: a fault of ours ends one connection and harms no other", async () => {
  const faults: unknown[] = [];
  await using served = await serve((request) => {
    if (request.url.endsWith("/broken")) throw new Error("broken");
    return echoPath(request);
  }, { failed: (error) => void faults.push(error) });
  assert.equal(await (await served.connect(get("/broken"))).ended(), "");
  await (await served.connect(get("/well"))).until(/<\/well>/);
  assert.equal(faults.length, 1);
});

test("connections: those that wait to be accepted are let in before their requests start", async () => {
  const callers = 20, turnOfRequest: number[] = [];
  let turns = 0;
  await using served = await serve((request) => {
    turnOfRequest.push(turns);
    setImmediate(() => turns++);
    return echoPath(request);
  }, { limits: PATIENT, clock: () => 0 });
  const post = `POST /event HTTP/1.1\r\n${HEAD}Content-Length: 2\r\n\r\n{}`;
  const lines = await Promise.all(Array.from({ length: callers }, () => served.connect(post)));
  for (const line of lines) await line.until(/<\/event>/);
  assert.ok(new Set(turnOfRequest).size <= callers / 4, `they started in the turns ${turnOfRequest}`);
});
