/** The client of PostgreSQL against a real server whose response is cut short. */
import assert from "node:assert/strict";
import { Connection } from "../../lib/postgres/connection.ts";
import { postgresPorts } from "../../runtimes/deno/sockets.ts";
import { PgServer, whyNoPostgres } from "../support/postgres.ts";
import { eventually, within } from "../support/within.ts";
import { listen } from "./fake_server.ts";

Deno.test({
  name: "postgres: wherever the server's bytes are cut off, a call fails or has its whole answer",
  ignore: whyNoPostgres !== null,
  async fn() {
    await using server = await PgServer.start();
    let most = Infinity, passed = 0;
    using proxy = listen(async (socket) => {
      using upstream = await Deno.connect({ hostname: "127.0.0.1", port: server.port });
      const up = socket.readable.pipeTo(upstream.writable).catch(() => {});
      passed = 0;
      const bytes = new Uint8Array(65_536);
      for (let size; passed < most && (size = await upstream.read(bytes)) !== null;) {
        // Each byte is a packet of its own, more or less.
        for (let i = 0; i < size && passed < most; i++, passed++) {
          await socket.write(bytes.subarray(i, i + 1));
        }
      }
      socket.close();
      await up;
    });
    const url = `postgres://pylota@${new URL(proxy.url.replace("postgres", "http")).host}/postgres`;
    const ask = async () => {
      const connection = await Connection.open(url, postgresPorts);
      try {
        return await connection.rows("select 'whole' as answer");
      } finally {
        connection.close();
      }
    };
    assert.deepEqual(await within("an answer in pieces", ask()), [{ answer: "whole" }]);
    const all = await eventually("all has passed", () => passed);
    // Each try takes a process of the server.
    for (most = 0; most < all; most += 7) {
      const answer = await within(`cut after ${most} bytes`, ask().catch((error: Error) => error));
      assert.ok(answer instanceof Error, `cut after ${most} bytes`);
    }
  },
});
