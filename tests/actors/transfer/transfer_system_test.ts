/** `pylota-webhooks store copy` over the API, with every part a process. */
import assert from "node:assert/strict";
import { pmail } from "../../cli/support.ts";
import { expecting, makeApi } from "../../e2e/process/support/api.ts";
import { FIRST_KEY, makePlace, spawn, startService } from "../../e2e/process/support/process.ts";
import { within } from "../../support/within.ts";
import { roundTrip } from "./round_trip.ts";
import { contentsOf } from "./rows.ts";
import { ignoredHold, named, World } from "./support.ts";

Deno.test("store copy: a store goes from a file to a service and back unchanged, and its pending deliveries arrive", async () => {
  await using place = await makePlace();
  await roundTrip(async (env) => {
    const service = await startService({ ...place.env, ...env });
    return { port: place.env.PM_PORT!, [Symbol.asyncDispose]: () => service[Symbol.asyncDispose]() };
  });
});

Deno.test("store copy: after kill -9 of the command and of the target, the same command resumes", async () => {
  await using world = new World();
  await using place = await makePlace(world.env);
  const file = await world.filledFile("source"), port = Number(place.env.PM_PORT);
  const secondPage = Promise.withResolvers<void>(), killed = Promise.withResolvers<void>();
  let pages = 0;
  const url = world.proxy({ port }, async (path, body, forward) => {
    const response = await forward(body);
    if (path === "/import/pages" && ++pages === 2) await (secondPage.resolve(), killed.promise);
    return response;
  });
  const args = ["store", "copy", "--from", file, "--to", url];
  try {
    await using _target = await startService(place.env);
    await using _command = spawn("pylota-webhooks", world.env, args);
    await within("two pages are written", secondPage.promise);
  } finally {
    killed.resolve();
  }
  await using _target = await startService(place.env);
  const { code, stdout, stderr } = await pmail(world.env, ...args);
  const notices = stderr.replace(/^\d+ rows \w+\n/gm, ""); // a slow run also prints its progress
  assert.deepEqual([code, notices, pages], [
    0,
    `${named(url)}\nResuming after 1800 rows.\n${ignoredHold(file)}\n`,
    4,
  ]);
  assert.match(stdout, /2800 rows.*\nThe service runs on it now/);
  assert.deepEqual((await contentsOf(place.env.PM_STORE!)).rows, (await contentsOf(file)).rows);
  await expecting(200, makeApi(port, FIRST_KEY)("GET", "/v1/tenants"));
});
