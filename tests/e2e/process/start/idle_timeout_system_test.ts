/** `PM_IDLE_TIMEOUT_SECONDS` decides when the running service closes an idle connection. */
import assert from "node:assert/strict";
import { get, HEAD, Line } from "../../../lib/listen/server.ts";
import { pause } from "../../../support/within.ts";
import { FIRST_KEY, makePlace, startService } from "../support/process.ts";

const connect = (port: string) => Line.open(Number(port));

Deno.test("idle timeout: it is announced, ends an idle connection, and spares a request under way", async () => {
  await using place = await makePlace({ PM_IDLE_TIMEOUT_SECONDS: "2" });
  await using _service = await startService(place.env);
  const busy = await connect(place.env.PM_PORT!), body = '{"name":"Acme"}';
  // In one write, so that this connection is never idle between its two requests.
  await busy.send(
    get("/health") + `PUT /v1/tenants/acme HTTP/1.1\r\n${HEAD}Authorization: Bearer ${FIRST_KEY}\r\n` +
      `Content-Type: application/json\r\nContent-Length: ${body.length}\r\n\r\n`,
  );
  await busy.until(/"ok"/);
  const idle = await connect(place.env.PM_PORT!);
  await idle.send(get("/health"));
  assert.match(await idle.ended(), /^keep-alive: timeout=2\r$/im);
  await busy.send(body);
  await busy.until(/HTTP\/1.1 201/);
  for (const line of [idle, busy]) line.close();
});

Deno.test("idle timeout: by default it is 620 s, and the 10 s for a request's head do not cut it short", async () => {
  await using place = await makePlace();
  await using _service = await startService(place.env);
  const kept = await connect(place.env.PM_PORT!);
  await kept.send(get("/health"));
  assert.match(await kept.until(/"ok"/), /^keep-alive: timeout=620\r$/im);
  await pause(1_000); // so that the two deadlines would not fall in one check
  const silent = await connect(place.env.PM_PORT!);
  assert.match(await silent.ended(), /HTTP\/1.1 408/);
  await kept.send(get("/ready"));
  await kept.until(/"ready"/);
  for (const line of [kept, silent]) line.close();
});
