/** Follows the guide that copies production's database to staging, with two real services that share their secrets. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { json, pmail } from "../../cli/support.ts";
import { blocksOf, program } from "../../docs/support/blocks.ts";
import { pathWithCommand } from "../../docs/support/installed.ts";
import { whyNoPostgres } from "../../support/postgres.ts";
import { psql } from "../../support/psql.ts";
import { sharedPostgres } from "../../support/shared_postgres.ts";
import { eventually } from "../../support/within.ts";
import { expecting, makeApi } from "./support/api.ts";
import { type Env, FIRST_KEY, makePlace, spawn, startService } from "./support/process.ts";
import { startReceiver } from "./support/receiver.ts";

const secret = (): string => randomBytes(32).toString("base64");
const emit = (url: string, note: string, type = "order.paid") =>
  psql(url, `select pylota.emit('customer_42', null, '${type}', '{"note": "${note}"}')`);

/** A service with an endpoint, which relays the database itself or through the command. */
async function startSite(stack: AsyncDisposableStack, secrets: Env, database: string, isRemote: boolean) {
  const receiver = stack.use(startReceiver());
  const { env, folder } = stack.use(await makePlace({ ...secrets, PM_ALLOWED_TARGETS: receiver.target }));
  const service = stack.use(await startService(isRemote ? env : { ...env, PM_OUTBOX: database }));
  const call = makeApi(env.PM_PORT!, FIRST_KEY);
  await expecting(201, call("PUT", "/v1/event-types/order.paid", {}));
  await expecting(201, call("POST", "/v1/webhooks", { url: receiver.url("/"), events: ["order.paid"] }));
  const client = { PYLOTA_URL: `http://127.0.0.1:${env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  const relay = isRemote
    ? stack.use(spawn("pylota-webhooks", { ...client, PM_OUTBOX: database }, ["relay"]))
    : service;
  const notes = (): string[] => receiver.arrivals.map(({ body }) => JSON.parse(body).data.note).sort();
  return { env, folder, client, relay, notes };
}

for (const isRemote of [false, true]) {
  Deno.test(
    `staging: it sends none of production's events, and its own after one command (${
      isRemote ? "pylota-webhooks relay" : "PM_OUTBOX"
    })`,
    { ignore: whyNoPostgres !== null },
    async () => {
      await using stack = new AsyncDisposableStack();
      const server = await sharedPostgres(), PRODUCTION = server.url("shop"), STAGING = server.url("staging");
      await psql(server.url(), "create database shop; create database staging");
      for (const url of [PRODUCTION, STAGING]) await json({}, ["outbox", "install", "--postgres", url]);
      const secrets = { PM_MASTER_KEY: secret(), PM_KEY_PEPPER: secret(), PM_HASH_KEY: secret() };
      const [production, staging] = await Promise.all([
        startSite(stack, secrets, PRODUCTION, isRemote),
        startSite(stack, secrets, STAGING, isRemote),
      ]);
      await emit(PRODUCTION, "delivered");
      await eventually("production delivers", () => production.notes().length === 1);
      await emit(PRODUCTION, "rejected", "order.unknown");
      await eventually(
        "it is rejected",
        async () => await psql(PRODUCTION, "select count(refused_at) from pylota.outbox") === "1",
      );
      await production.relay.end("SIGTERM");
      await emit(PRODUCTION, "waiting");

      const mistake = await pmail({}, "outbox", "release", "--discard", "--postgres", PRODUCTION);
      assert.equal(mistake.code, 1);
      assert.match(
        mistake.stderr,
        /nothing shows that this database is a copy.*2 waiting and 1 already relayed/,
      );

      const { code } = (await blocksOf("docs/operate/postgres-relay.md")).find(({ code }) =>
        code.includes("--discard")
      )!;
      const [dump, restore, release] = code.trim().split("\n");
      const env = { PATH: await pathWithCommand(staging.folder), PRODUCTION, STAGING };
      const follow = async (lines: string): Promise<string> => {
        const ran = await program("sh", ["-eu"], {
          env,
          stdin: lines.replaceAll("shop.dump", `${staging.folder}/dump`),
        });
        assert.equal(ran!.code, 0, ran!.text);
        return ran!.stdout;
      };
      await follow(`${dump}\n${restore}`);
      await emit(STAGING, "early");
      await eventually(
        "status names it",
        async () => /looks like a copy/.test((await pmail(staging.client, "status")).stdout),
      );
      const doctor = await pmail({ ...staging.env, PM_OUTBOX: STAGING }, "doctor", "--skip", "dns");
      assert.match(doctor.stdout, /outbox origin.*looks like a copy.*another store relayed it at .*\/shop/s);
      const ofCopy = await pmail({}, "outbox", "status", "--postgres", STAGING);
      assert.match(ofCopy.stderr, /looks like a copy of .*\/shop/);
      assert.doesNotMatch(
        ofCopy.stdout,
        /outbox release(?! --discard)/,
        "that would send production's events",
      );

      const undecided = await pmail({}, "outbox", "release", "--yes", "--postgres", STAGING);
      assert.match(undecided.stderr, /without --discard or --keep.*2 waiting and 1 already relayed/);
      assert.match(await follow(release!), /^Events discarded: 2\nEvents waiting: 1$/m);
      await emit(STAGING, "late");
      await eventually(
        "staging delivers its own",
        () => staging.notes().includes("late") && staging.notes().includes("early"),
      );
      const { data } = await expecting(
        200,
        makeApi(staging.env.PM_PORT!, FIRST_KEY)("GET", "/v1/tenants/customer_42/events"),
      );
      assert.deepEqual([staging.notes(), data.length], [["early", "late"], 2]);

      const released = await pmail({}, "outbox", "release", "--postgres", PRODUCTION);
      assert.match(released.stderr, /The outbox holds 2 waiting and 1 already relayed events.*add --yes/);
      assert.equal(released.code, 1);
      assert.equal(
        (await json({}, ["outbox", "release", "--discard", "--yes", "--postgres", PRODUCTION])).discarded,
        2,
      );
    },
  );
}
