/** The order and the deadlines in which a URL's servers are tried. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { test } from "node:test";
import { Connection } from "../../../../lib/postgres/connection.ts";
import { ManualTime } from "../../../support/manual_time.ts";
import { postgresPorts } from "../../../support/postgres_ports.ts";
import { within } from "../../../support/within.ts";
import { type FakeServer, listen } from "../fake_server.ts";

/** AuthenticationOk and ReadyForQuery. */
const WELCOME = Buffer.from("R\0\0\0\x08\0\0\0\0Z\0\0\0\x05I");

const welcoming = (asked: () => void): Promise<FakeServer> =>
  listen(async (peer) => {
    await peer.read();
    asked();
    await peer.write(WELCOME);
    await peer.gone();
  });

const urlOf = (servers: FakeServer[], query: string): string =>
  `postgres://${servers.map(({ port }) => `127.0.0.1:${port}`)}/shop?target_session_attrs=any&${query}`;

test("postgres: a silent server is left for the next one after connect_timeout", async () => {
  const time = new ManualTime(), asked = Promise.withResolvers<void>(), left = Promise.withResolvers<void>();
  using silent = await listen(async (peer) => {
    await peer.read();
    asked.resolve();
    left.resolve(await peer.gone());
  });
  using next = await welcoming(() => {});
  const ports = { ...postgresPorts, timers: time.group().timers };
  const opening = Connection.open(urlOf([silent, next], "connect_timeout=3"), ports);
  await within("the first server is asked", asked.promise);
  assert.equal(time.step(time.now + 2_900), false);
  time.jump(time.now + 3_000);
  (await within("the second server answers", opening)).close();
  await within("the first socket is closed", left.promise);
});

test("postgres: load_balance_hosts=random draws the order of the servers", async () => {
  const asked: string[] = [];
  using a = await welcoming(() => asked.push("a"));
  using b = await welcoming(() => asked.push("b"));
  for (
    const [mode, draws] of [["random", [2, 1]], ["random", [1, 2]], ["disable", [2, 1]]] as [
      string,
      number[],
    ][]
  ) {
    const random = { bytes: (length: number) => new Uint8Array(length).fill(draws.shift()!) };
    (await Connection.open(urlOf([a, b], `load_balance_hosts=${mode}`), { ...postgresPorts, random }))
      .close();
  }
  assert.deepEqual(asked, ["b", "a", "a"]);
});
