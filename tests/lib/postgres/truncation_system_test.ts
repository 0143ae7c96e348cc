/** The client of PostgreSQL against a real server whose response is cut short. */
import assert from "node:assert/strict";
import net from "node:net";
import { Connection } from "../../../lib/postgres/connection.ts";
import { postgresPorts } from "../../support/postgres_ports.ts";
import { PgServer, whyNoPostgres } from "../../support/postgres.ts";
import { eventually, within } from "../../support/within.ts";
import { listen } from "./fake_server.ts";

Deno.test({
  name: "postgres: wherever the server's bytes are cut off, a call fails or has its whole answer",
  ignore: whyNoPostgres !== null,
  async fn() {
    await using server = await PgServer.start();
    let most = Infinity, passed = 0;
    using proxy = await listen(async (peer) => {
      const upstream = net.connect(server.port, "127.0.0.1").on("error", () => {});
      peer.read().then(async function forward(bytes): Promise<unknown> {
        return bytes === null ? upstream.end() : (upstream.write(bytes), forward(await peer.read()));
      });
      passed = 0;
      for await (const bytes of upstream) {
        // Each byte is a packet of its own, more or less.
        for (let i = 0; i < bytes.length && passed < most; i++, passed++) {
          await peer.write(bytes.subarray(i, i + 1));
        }
        if (passed >= most) break;
      }
    });
    const url = `postgres://pylota@127.0.0.1:${proxy.port}/postgres`;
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
