/** Every setting of the list is in the API, OpenAPI, the command line, the form and the list of changes as declared. */
import assert from "node:assert/strict";
import { createEndpoint, updateEndpoint } from "../../../actors/accounts/endpoints/endpoints.ts";
import { settingList } from "../../../actors/accounts/endpoints/settings/all.ts";
import { changedSettings, matchingBefore } from "../../../actors/accounts/endpoints/settings/changes.ts";
import { isSameReceiver } from "../../../actors/delivery/pipeline/request.ts";
import { Line } from "../../../cli/command.ts";
import { readLine } from "../../../cli/read_line.ts";
import { endpointFields, settingLines } from "../../../cli/commands/webhooks/endpoint_options.ts";
import { endpointCommands } from "../../../cli/commands/webhooks/endpoints.ts";
import { FEATURE_NAMES } from "../../../lib/portal_features.ts";
import { FLAGS } from "../../../lib/store/rows/endpoint_flags.ts";
import { endpointKeys, endpointRow } from "../../../lib/store/rows/endpoints.ts";
import { type Api, type Json, refused, URL_OK, withApi } from "../../routes/api/support.ts";
import { URLS } from "../../lib/destinations/chat/support.ts";
import { sectionPath, SECTIONS } from "../../../routes/console/pages/endpoint/settings/sections.ts";
import { signedIn } from "../../routes/console/support.ts";
import { sampleOf, SECRET_TEXTS } from "./setting_samples.ts";

/** Each setting gets a tenant of its own, so that no limit or name is shared. */
async function scene(api: Api, name: string) {
  const target = name === "destination"
    ? { destination: { ...sampleOf(name, {})[0] as Json, queue_url: "https://hooks.example.com/1/a" } }
    : { url: URL_OK };
  const key = (await api.key()).secret, tenant = await api.tenant(key, name.replaceAll("_", "-"));
  if (name === "payload_version") {
    await api.call("PUT", "/v1/payload-versions", { key, body: { versions: ["old", "new"] } });
  }
  if (name === "source") {
    await api.call("POST", `/v1/tenants/${tenant}/sources`, {
      key,
      body: { name: "stripe", provider: "stripe" },
    });
  }
  const create = (more = {}) =>
    api.call("POST", `/v1/tenants/${tenant}/webhooks`, {
      key,
      body: { ...target, events: ["*"], ...more },
    });
  const { id } = (await create()).body, path = `/v1/webhooks/${id}`;
  return {
    key,
    tenant,
    id,
    create,
    patch: (body: unknown) => api.call("PATCH", path, { key, body }),
    read: async () => (await api.call("GET", path, { key })).body,
    row: async () => (await api.services.kv.get(endpointKeys.endpoint(id))).value!,
  };
}

function assertNoSecret(where: string, value: unknown): void {
  for (const text of SECRET_TEXTS) {
    assert.ok(!JSON.stringify(value).includes(text), `${where} shows a secret`);
  }
}

Deno.test(
  "endpoint settings: OpenAPI has each where it is declared",
  withApi(async (api) => {
    const { paths } = (await api.call("GET", "/openapi.json")).body, one = paths["/v1/webhooks/{webhook_id}"];
    const fields = ({ content }: Json) => content["application/json"].schema.properties;
    const places = {
      create: fields(paths["/v1/webhooks"].post.requestBody),
      update: fields(one.patch.requestBody),
      shown: fields(one.get.responses[200]),
    };
    for (const [name, setting] of settingList) {
      for (const place of ["create", "update", "shown"] as const) {
        assert.equal(name in places[place], setting[place] !== undefined, `${name} in ${place}`);
      }
    }
  }),
);

Deno.test(
  "endpoint settings: each is taken, stored, shown and listed as changed, and no secret is shown",
  withApi(async (api) => {
    for (const [name, setting] of settingList) {
      const s = await scene(api, name), old = await s.row();
      const value = name === "identity_ids" ? [await api.identity(s.tenant)] : sampleOf(name, setting)[0];
      assert.equal(
        SECRET_TEXTS.some((text) => JSON.stringify(value).includes(text)),
        "secret" in setting,
        name,
      );
      const created = await s.create({ [name]: value });
      if (setting.create) assert.equal(created.status, 201, created.text);
      else refused(created, 400, "invalid_request");
      if (name === "external_id") await api.call("DELETE", `/v1/webhooks/${created.body.id}`, { key: s.key });
      const patched = await s.patch({ [name]: value });
      if (setting.update) assert.equal(patched.status, 200, patched.text);
      else refused(patched, 400, "invalid_request");

      const row = await s.row(), changes = changedSettings(old, row);
      // A new endpoint's response has its signing secret, once.
      assertNoSecret(name, [{ ...created.body, secret: null }, patched.body, await s.read(), row, changes]);
      endpointRow.strict().parse(row);
      if (setting.shown && !setting.secret) {
        if (setting.create) assert.deepEqual(created.body[name], value, name);
        if (setting.update) assert.deepEqual((await s.read())[name], value, name);
      }
      if (!setting.update) continue;
      const listed = name;
      assert.deepEqual(
        changes.find((change) => change.name === listed),
        setting.secret ? { name: listed } : { name, from: setting.show!(old, false), to: value },
      );
      const { events, other_rules } = matchingBefore(old, changes);
      assert.equal(Boolean(events || other_rules), setting.traits.change === "matching", name);
      await s.patch({});
      assert.deepEqual(changedSettings(row, await s.row()), [], `${name} stays when it is not given`);
    }
  }),
);

Deno.test(
  "endpoint settings: a plain one has its option, its line, its form field and its row",
  withApi(async (api) => {
    const update = endpointCommands.find(({ name }) => name === "endpoints update")!;
    for (const [name, setting] of settingList) {
      if (!setting.plain) continue;
      const { option, line, choices, parse, help } = setting.plain, [value, text] = sampleOf(name, setting);
      const s = await scene(api, name),
        page = `/console/endpoints/${s.id}`,
        visitor = await signedIn(api, s.key);
      const [section] = Object.entries(SECTIONS).find(([, { parts, rare }]) =>
        [...parts, ...rare?.parts ?? []].some((part) => part.setting === name)
      )!;
      const path = page + sectionPath(section), form = (await visitor.get(path)).text;
      assert.ok(form.includes(`<label for="${name}">${setting.label}</label>`), `${name} has a field`);
      if (name !== "description") {
        assert.ok(form.replaceAll("&#39;", "'").includes(help), `${name} has its help`);
      }
      const typed = Object.keys(choices ?? {}).find((choice) => parse?.(choice) === value) ?? text!;
      assert.equal(
        (await visitor.post(path, { url: URL_OK, all: "1", [name]: typed })).status,
        303,
      );
      const shown = await s.read();
      assert.deepEqual(shown[name], value, name);
      const saved = choices ? `<option value="${typed}" selected>${choices[typed]}<` : `value="${typed}"`;
      assert.ok((await visitor.get(path)).text.includes(saved), `the form shows ${name}`);
      if (name in FLAGS) {
        const reader = await signedIn(api, (await api.key({ permissions: ["webhooks:read"] })).secret);
        const settings = (await reader.get(path)).text;
        assert.ok(
          settings.includes(`<dt>${setting.label}</dt><dd>${choices![typed]}</dd>`),
          `${name} has a row`,
        );
      }
      if (line) assert.equal(new Map(settingLines(shown)).get(line), text, `${name} has a line`);
      if (!option) continue;
      const words = [s.id, `--${option.name ?? name.replaceAll("_", "-")}`, ...option.sets ? [] : [text!]];
      const { values, args } = readLine(update, words);
      assert.deepEqual(await endpointFields(new Line(values, args, { env: () => ({}) } as never)), {
        [name]: value,
      });
    }
  }),
);

Deno.test(
  "endpoint settings: another order is no change, and a secret behind the same mask is one",
  withApi(async (api) => {
    const s = await scene(api, "changes"), slack = URLS.slack.replace(/\w+$/, "");
    await s.patch({ channels: ["a", "b"], metadata: { a: "1", b: "2" }, headers: { "X-Key": "one" } });
    const old = await s.row();
    await s.patch({ channels: ["b", "a"], metadata: { b: "2", a: "1" }, headers: { "X-Key": "two" } });
    assert.deepEqual(changedSettings(old, await s.row()), [{ name: "headers" }]);
    assert.deepEqual(changedSettings({ ...old, url: `${slack}one` }, { ...old, url: `${slack}two` }), [
      { name: "url", from: `${slack}***`, to: `${slack}***` },
    ]);
  }),
);

const IN_REQUEST = ["url", "destination", "auth", "tls", "headers", "signatures", "format"];

Deno.test(
  "U1, D2: the portal, the store version, the audit log and the record of changes obey each setting's traits",
  withApi(async (api) => {
    const d = api.services, portal = { id: d.ids.next("portalLink"), level: "platform" } as Json;
    for (const [name, setting] of settingList) {
      const { audit, change, feature, since } = setting.traits,
        s = await scene(api, name),
        old = await s.row();
      const value = name === "identity_ids" ? [await api.identity(s.tenant)] : sampleOf(name, setting)[0];
      const write = async (version: number, disabled_features: string[], given = value): Promise<string> => {
        await api.call("PUT", "/v1/portal-options", { key: s.key, body: { disabled_features } });
        const deps = { ...d, schema: { version } }, input = { [name]: given };
        const written = setting.update
          ? updateEndpoint(deps, s.id, input, portal)
          : createEndpoint(deps, { level: "tenant", tenant: s.tenant }, { url: URL_OK, ...input }, portal);
        return await written.then(() => "ok", (error) => error.code);
      };
      if (feature) assert.equal(await write(Infinity, [feature]), "scope_denied", name);
      if (since) assert.equal(await write(since - 1, []), "invalid_state", name);
      if (since && "default" in setting) {
        assert.equal(await write(since - 1, [], setting.default), "ok", name);
      }
      const changesBody = name === "source", others = FEATURE_NAMES.filter((other) => other !== feature);
      assert.equal(await write(since ?? 8, changesBody ? [] : others), "ok", name);

      const [{ changes }] = (await api.call("GET", "/v1/audit-events?limit=1", { key: s.key })).body.data;
      const own = changes.filter(({ field }: Json) => field.split(".")[0] === name);
      assert.ok(own.length > 0 || !setting.show, `${name} is in the audit log`);
      for (const { field, new: logged } of own) {
        const isListed = Array.isArray(audit) && (audit.includes("*") || audit.includes(field.split(".")[1]));
        assert.equal(logged !== "***", audit === "value" || isListed, field);
      }
      if (!setting.update || changesBody) continue;
      const row = await s.row(), kind = change === "matching" ? null : change;
      assert.equal(row.changes?.[0]?.kinds[0] ?? null, kind, name);
      assert.equal(
        isSameReceiver(row, old),
        !IN_REQUEST.includes(kind!),
        `${name} withdraws a waiting request`,
      );
    }
  }),
);
