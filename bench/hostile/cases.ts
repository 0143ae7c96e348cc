/**
 * Attacks that are more than a text: they are about how much, how many at once, and how long. Each runs until `over` says that the time is
 * up.
 */
import { pause } from "../../tests/support/within.ts";
import {
  appendTo,
  ask,
  endpointFor,
  endpointWithCode,
  ownPath,
  writeAll,
} from "../../tests/e2e/hostile/attacker.ts";
import type { World } from "../../tests/e2e/hostile/world.ts";

export interface Case {
  name: string;
  /** How long it must last to show, with some hundred events of the neighbour's beside it. */
  seconds: number;
  /** What has to be there first. Its time does not count. */
  prepare?(world: World): Promise<unknown>;
  run(world: World, over: () => boolean): Promise<unknown>;
}

/** So many callers at once, each again and again. */
async function callers(
  count: number,
  over: () => boolean,
  call: (n: number) => Promise<unknown>,
): Promise<void> {
  let n = 0;
  await Promise.all(Array.from({ length: count }, async () => {
    while (!over()) await call(n++).catch(() => {});
  }));
}

/** Until the time is up. */
const rest = async (over: () => boolean) => {
  while (!over()) await pause(50);
};
const bytesOf = (text: string) => new TextEncoder().encode(text);
const EARLY_HINTS = bytesOf("HTTP/1.1 103 Early Hints\r\n\r\n".repeat(2_000));
const UNFINISHED = bytesOf("HTTP/1.1 200 OK\r\ncontent-length: 1000\r\n\r\n.");

/** Twenty endpoints, as many as a tenant may have by default. */
async function twenty(world: World, type: string, filter?: unknown): Promise<void> {
  for (let i = 0; i < 20; i++) await endpointFor(world, type, `/${i}`, filter);
}

export const CASES: readonly Case[] = [
  {
    name: "a receiver that answers 103 without end",
    seconds: 10,
    prepare: (world) => endpointFor(world, "hostile.hints"),
    async run(world, over) {
      world.receiver.behave = async (connection) => {
        while (!over()) await writeAll(connection, EARLY_HINTS);
      };
      await appendTo(world, "hostile.hints", 40);
      await rest(over);
    },
  },
  {
    name: "20 endpoints that answer 200 and never finish",
    seconds: 14,
    prepare: (world) => twenty(world, "hostile.unfinished"),
    async run(world, over) {
      world.receiver.behave = async (connection) => {
        await writeAll(connection, UNFINISHED);
        await rest(over);
      };
      while (!over()) {
        await appendTo(world, "hostile.unfinished", 100);
        await pause(6_000);
      }
    },
  },
  {
    name: "20 endpoints that never answer",
    seconds: 14,
    prepare: (world) => twenty(world, "hostile.silent"),
    async run(world, over) {
      world.receiver.behave = () => rest(over);
      while (!over()) {
        await appendTo(world, "hostile.silent", 100);
        await pause(2_000);
      }
    },
  },
  {
    name: "100,000 events to a dead endpoint",
    seconds: 10,
    prepare: (world) => endpointFor(world, "hostile.dead"),
    async run(world, over) {
      world.receiver.behave = () => Promise.resolve();
      let left = 1_000;
      await callers(16, () => over() || left <= 0, () => (left--, appendTo(world, "hostile.dead", 100)));
      await rest(over);
    },
  },
  ...Object.entries({
    "never ends": "for (;;);",
    "wants 1 GB": "const all = []; while (all.push(new Uint8Array(1e6)) < 1e3); return { body: 1 }",
    "changes prototypes": "Object.prototype.toJSON = () => ({ host: 'a' }); return { body: 1, headers: {} }",
    "makes 10 MB": "return { body: 'x'.repeat(1e4).repeat(1e3) }",
  }).map(([what, code]): Case => ({
    name: `1,000 events to a transformation that ${what}`,
    seconds: 10,
    prepare: (world) => endpointWithCode(world, `export default () => { ${code} }`),
    async run(world, over) {
      for (let i = 0; i < 10; i++) await appendTo(world, "hostile.code", 100);
      await rest(over);
    },
  })),
  {
    name: "1,000 events to twenty filters that take all their steps",
    seconds: 10,
    prepare: (world) => twenty(world, "hostile.filter", { $or: Array(2_000).fill(1) }),
    async run(world, over) {
      for (let i = 0; i < 10; i++) await appendTo(world, "hostile.filter", 100, Array(500).fill(0));
      await rest(over);
    },
  },
  {
    name: "events of 500 KB",
    seconds: 10,
    async run(world, over) {
      await ask(world, "PUT", ownPath(world, "/event-types/hostile.large"), '{"schema":true,"example":1}');
      const body = JSON.stringify({ type: "hostile.large", data: "x".repeat(500_000) });
      let left = 400;
      const call = (
        n: number,
      ) => (left--, ask(world, "POST", ownPath(world, `/owners/${n % 16}/events`), body));
      await callers(16, () => over() || left <= 0, call);
      await rest(over);
    },
  },
  {
    name: "endpoints that name 200 unknown types, 700 registered",
    seconds: 10,
    async prepare(world) {
      for (let i = 0; i < 700; i++) {
        const name = `order.${"a_long_name_".repeat(8)}${i}`;
        await ask(world, "PUT", ownPath(world, `/event-types/${name}`), '{"schema":true,"example":1}');
      }
    },
    async run(world, over) {
      const events = Array.from({ length: 200 }, (_, i) => `order.${"another_name".repeat(8)}${i}`);
      const body = JSON.stringify({ url: `http://${world.receiver.target}/`, events });
      await callers(8, over, () => ask(world, "POST", ownPath(world, "/webhooks"), body));
    },
  },
  {
    name: "GET /openapi.json on 20 connections, without a key",
    seconds: 10,
    run: (world, over) =>
      callers(20, over, () => ask(world, "GET", "/openapi.json", null, { authorization: "" })),
  },
  {
    name: "bodies of 1 MB to the sign-in form, without a key",
    seconds: 10,
    run(world, over) {
      const body = "x".repeat(1_000_000),
        headers = {
          authorization: "",
          origin: world.origin,
          "sec-fetch-site": "same-origin",
          "content-type": "application/x-www-form-urlencoded",
        };
      return callers(20, over, () => ask(world, "POST", "/console/sign-in", body, headers));
    },
  },
  {
    name: "3,000 half-sent request heads",
    seconds: 10,
    async run(world, over) {
      const open: Deno.TcpConn[] = [];
      const half = bytesOf(`POST /v1/x HTTP/1.1\r\nhost: x\r\nx-a: ${"a".repeat(8_000)}`);
      try {
        while (open.length < 3_000 && !over()) {
          const connection = await Deno.connect({ hostname: "127.0.0.1", port: world.victim.port });
          open.push(connection);
          await writeAll(connection, half).catch(() => {});
        }
        await rest(over);
      } finally {
        for (const connection of open) connection.close();
      }
    },
  },
];
