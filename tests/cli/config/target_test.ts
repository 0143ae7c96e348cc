/** Where a file goes, and when the command asks first. */
import assert from "node:assert/strict";
import { Buffer } from "node:buffer";
import { parse } from "yaml";
import guide from "../../../docs/operate/config.md" with { type: "text" };
import { URL_OK } from "../../routes/api/support.ts";
import { runLine } from "../commands/daily/support.ts";
import { listen } from "../../routes/svix/support/api.ts";
import { secretOf, withOperator } from "./support.ts";

const HOOK = { url: URL_OK, events: ["*"], all_tenants: true };

Deno.test(
  "config.md: a file that states its environment is refused elsewhere",
  withOperator(async (o) => {
    const [example, job] = guide.split(/```yaml.*\n/).slice(1).map((rest) => rest.split("```")[0]!);
    const { run, env } = parse(job!).webhooks.steps.at(-1), file = "environment: ${PYLOTA_STAGE}\n" + example;
    const apply = /pylota-webhooks (.*) webhooks.yaml/.exec(run)![1]!;
    assert.match((await o.expect(1, "config diff", file)).text, /environment needs the variable/);
    o.env = {
      ...Object.fromEntries(Object.keys(env).map((name) => [name, secretOf("A")])),
      PYLOTA_STAGE: "production",
    };
    assert.match((await o.expectNoWrite(1, apply, file)).text, /names no environment/);
    o.api.services.config.environmentName = "Staging";
    for (const words of [apply, `${apply} --yes`, "config diff", "types push", "types push --check"]) {
      assert.match(
        (await o.expectNoWrite(1, words, file)).text,
        /line 1: environment is "production", but .* is "Staging"/,
      );
    }
    o.env.PYLOTA_STAGE = "staging";
    for (const words of [apply, "types push"]) {
      assert.match((await o.expect(0, words, file)).notices[0]!, /^Service: .*Staging/);
    }
    assert.doesNotMatch((await o.expect(0, "config export")).text, /environment/);
    assert.match((await o.expect(1, apply, "environment:\ntypes: {}")).text, /name of one environment/);
  }),
);

Deno.test(
  "config and types push: a breaking change asks a person, and stops a script",
  withOperator(async (o) => {
    const before = {
      types: { a: {} },
      policies: { t: { retention: { events_days: 9 } } },
      endpoints: { e: { ...HOOK, secret: secretOf("A") } },
    };
    const stricter = { a: { schema: { required: ["n"] } } };
    const cases: [string, object, RegExp][] = [
      ["types push", stricter, /a: data.n/],
      ["config apply", { types: stricter }, /data.n/],
      ["config apply --prune", { endpoints: {} }, /endpoints.e is deleted/],
      ["config apply", { endpoints: { e: { ...HOOK, secret: secretOf("B") } } }, /new signing secret/],
      ["types push --tenant t", stricter, /a: data.n/],
      ["config apply", { endpoints: { e: { ...HOOK, body: "data" } } }, /another request body/],
      ["config apply", { endpoints: { e: { ...HOOK, require_verification: true } } }, /is paused until/],
      ["config apply", { endpoints: { e: { ...HOOK, enabled: false } } }, /is disabled/],
      [
        "config apply",
        { policies: { t: { retention: { events_days: "${PYLOTA_DAYS}" } } } },
        /shorter retention/,
      ],
    ];
    const decline = (): Promise<boolean> => Promise.resolve(false);
    o.env = { PYLOTA_DAYS: "2" };
    o.ask = decline;
    await o.expect(0, "config apply", before);
    for (const [words, file, risk] of cases) {
      await o.expectNoWrite(1, words, file);
      o.ask = undefined;
      const { text } = await o.expectNoWrite(1, words, file);
      assert.match(text, risk);
      assert.match(text, /add --yes/);
      await o.expect(0, `${words} --yes`, file);
      o.ask = decline;
      await o.expect(0, "config apply --yes", before);
    }
    o.ask = () => Promise.resolve(true);
    await o.expect(0, "types push", stricter);
    await o.expect(0, "config diff", { types: stricter });
  }),
);

Deno.test(
  "config apply: a faulty line of the env file never becomes a credential",
  withOperator(async (o) => {
    await using server = listen(o.api);
    const file = {
      endpoints: { e: { ...HOOK, auth: { type: "basic", username: "u", password: "${PYLOTA_A}" } } },
    };
    o.env = { PYLOTA_A: "real" };
    await o.expect(0, "config apply", file);
    const cases: [string | Uint8Array, number][] = [
      ...["${TOKEN}", "$(cat pw.txt)", '"$TOKEN"', "“abc”"].map((
        value,
      ): [string, number] => [`PYLOTA_A=${value}`, 1]),
      [Buffer.from("PYLOTA_A=ä", "latin1"), 1],
      ["PYLOTA_A=old\nPYLOTA_A=real\nPYLOTA_UNUSED=${TOKEN}", 0],
    ];
    for (const [content, code] of cases) {
      await Deno.writeFile(`${o.folder}/env`, Buffer.from(content));
      const ran = await runLine(
        { PYLOTA_URL: server.serverUrl, PYLOTA_KEY: o.key },
        `config apply ${o.folder}/file --env-file ${o.folder}/env`,
      );
      assert.equal(ran.code, code, ran.err);
      assert.match(ran.err, typeof content === "string" ? /PYLOTA_A/ : /not UTF-8/);
      await o.expect(0, "config diff", file);
    }
  }),
);

Deno.test(
  "config apply: the shell cannot override the environment of an env file",
  withOperator(async (o) => {
    await using server = listen(o.api);
    o.api.services.config.environmentName = "production";
    await Deno.writeTextFile(`${o.folder}/file`, "environment: ${PYLOTA_STAGE}\ntypes: {a: {}}");
    await Deno.writeTextFile(
      `${o.folder}/env`,
      "PYLOTA_STAGE=staging\nPYLOTA_T=a",
    );
    const { code, err } = await runLine(
      { PYLOTA_URL: server.serverUrl, PYLOTA_KEY: o.key, PYLOTA_STAGE: "production", PYLOTA_T: "b" },
      `config apply ${o.folder}/file --env-file ${o.folder}/env`,
    );
    assert.equal(code, 1, err);
    assert.match(err, /Cannot use PYLOTA_STAGE: .*line 1 and the shell give it different values/);
  }),
);
