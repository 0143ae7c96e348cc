/** An event's headers and payload versions in the commands. */
import assert from "node:assert/strict";
import { URL_OK, withApi } from "../../../routes/api/support.ts";
import { inFolder } from "../../../support/folder.ts";
import { terminalFor } from "./support.ts";

const versions = ["v1", "v2"];

Deno.test(
  "commands: endpoints take a payload version, and an event its headers and older forms",
  withApi(async (api) => {
    const key = (await api.key()).secret, send = "send acme order.paid {}";
    await using cli = terminalFor(api.fetch, key);
    const out = async (line: string): Promise<string> => (await cli.run(line)).out;
    await cli.run(send);
    const create = `endpoints create --tenant acme --url ${URL_OK}`, { id } = await cli.json(create);
    assert.doesNotMatch(await out("endpoints list") + await out(`endpoints show ${id}`), /version/i);
    await api.call("PUT", "/v1/payload-versions", { key, body: { versions } });
    assert.equal((await cli.json(`${create} --payload-version v1`)).payload_version, "v1");
    await cli.run(create);
    assert.match(await out("endpoints list --payload-version v2"), /^ID .* VERSION .*\n.* v2 .*\n$/);
    assert.match(await out(`endpoints show ${id}`), /^payload version +v1$/m);

    const { event } = await cli.json(`${send} --header X-Shop:7 --payload-version v1={"a=":1.50}`);
    assert.match(await out(`events show ${event.id} --payload-version v1`), /"data":{"a=":1.50}/);
    assert.match(
      await out(`events trace ${event.id}`),
      /header X-Shop: 7\nits older forms: v1\n.*payload version: v1/s,
    );
    for (
      const [line, message] of Object.entries({
        [`${send} --payload-version v1`]: /must be NAME=DATA/,
        [`${send} --payload-version v1=1,"v2":2`]: /DATA of v1 is not valid JSON/,
        [`${send} --payload-version v1=1 --payload-version v1=2`]: /names v1 twice/,
        [`endpoints update ${id} --payload-version v0`]: /not a known payload version/,
        [`endpoints test ${id} --payload-version v0`]: /not a known payload version/,
      })
    ) assert.match((await cli.run(line)).err, message, line);
  }, { unknownTypes: "register" }),
);

Deno.test(
  "types: a push keeps schemas, and an older payload version's schema is never the current one",
  withApi((api) =>
    inFolder(async (folder) => {
      const key = (await api.key()).secret, generate = "types generate --lang ts";
      await using cli = terminalFor(api.fetch, key);
      const types = { paid: { schemas: { v1: { type: "string" } } } };
      for (const file of [{ types }, { paid: { description: "Paid." } }]) {
        await Deno.writeTextFile(`${folder}/types.json`, JSON.stringify(file));
        assert.equal((await cli.run(`types push ${folder}/types.json`)).code, 0);
      }
      const before = (await cli.run(generate)).out;
      assert.match(before, /type Paid = string;/);
      assert.doesNotMatch(before, /Versions/);
      await api.call("PUT", "/v1/payload-versions", { key, body: { versions } });
      assert.match((await cli.run(generate)).out, /type Paid = unknown;.*type PaidV1 = string;/s);
      await Deno.writeTextFile(`${folder}/types.json`, JSON.stringify({ types, payload_versions: versions }));
      assert.match(
        (await cli.run(`${generate} --from ${folder}/types.json`)).out,
        /type Paid = unknown;.*PaidV1/s,
      );
      const reader = await cli.run(generate, (await api.key({ permissions: ["events:read"] })).secret);
      assert.deepEqual([reader.code, reader.out], [1, ""]);
      assert.match(reader.err, /webhooks:read/);
    })
  ),
);

Deno.test(
  "commands: send warns of a missing form, and the trace names the sender",
  withApi(async (api) => {
    const key = (await api.key()).secret, send = "send acme order.paid {}";
    await using cli = terminalFor(api.fetch, key);
    await cli.run(send);
    await cli.run(`endpoints create --tenant acme --url ${URL_OK}`);
    await api.call("PUT", "/v1/payload-versions", { key, body: { versions } });
    await api.call("PUT", "/v1/event-types/order.paid", {
      key,
      body: { schemas: { v1: { required: ["total"] } } },
    });
    const { code, err } = await cli.run(send);
    assert.equal(code, 0);
    assert.match(err, /^warning: versions.v1 is missing.*data.total is required$/m);
    const { event, warnings } = await cli.json(send);
    assert.equal(warnings.length, 1);
    assert.match(
      (await cli.run(`events trace ${event.id}`)).out,
      /the sender's fault: no form for v1, and data.total/,
    );
  }, { unknownTypes: "register" }),
);
