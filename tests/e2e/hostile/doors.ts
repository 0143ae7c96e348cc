/**
 * Every place where a stranger's text comes in, and how it gets there. Fields of the API and forms of the console are read off their tables.
 * So a new field or form is a new door, and `corpus_test.ts` fails until the corpus has a text for it.
 */
import { CONFIGURATIONS } from "../../../lib/destinations/schemas.ts";
import { consoleRows, openRows } from "../../../routes/console/rows.ts";
import type { Route } from "../../../routes/server/table.ts";
import {
  appendTo,
  ask,
  endpointFor,
  endpointWithCode,
  ownPath,
  pathOfEndpoint,
  writeAll,
} from "./attacker.ts";
import { goodRequest } from "../../routes/api/things.ts";
import { svixRequest } from "../../routes/svix/support/requests.ts";
import { collectionDoors, svixNamesOf } from "./svix_doors.ts";
import { type TextField, textFieldsOf, withValue } from "./texts.ts";
import type { World } from "./world.ts";

export interface Door {
  name: string;
  /** Brings the text in, and resolves when it was answered. */
  send(text: string, world: World): Promise<unknown>;
}

/** Doors whose text is more than a field. */
const PARTICULAR: Record<string, Door["send"]> = {
  /** The text is a request's body. */
  body: (text, world) => ask(world, "POST", ownPath(world, "/owners/o/events"), text),
  /** The text is the JSON of one event, which a batch holds a thousand times. Its type may be `hostile.batch`. */
  async batch(text, world) {
    const schema = { items: { type: "string" } }, events = Array(1_000).fill(text.slice(0, 1_000));
    await ask(world, "PUT", ownPath(world, "/event-types/hostile.batch"), JSON.stringify({ schema }));
    return await ask(world, "POST", "/v1/events/batch", `{"events":[${events.join()}]}`);
  },
  /** The text is the body of a message of Svix's API. */
  message: (text, world) => ask(world, "POST", `/api/v1/app/${world.attacker.tenant}/msg`, text),
  /** The text is the body of a portal call of Svix's API, and of the call that ends its tokens. */
  async "portal call"(text, world) {
    await ask(world, "POST", `/api/v1/auth/app-portal-access/${world.attacker.tenant}`, text);
    return await ask(world, "POST", `/api/v1/auth/app/${world.attacker.tenant}/expire-all`, text);
  },
  /** The text is the JSON of a schema. */
  schema: (text, world) =>
    ask(world, "PUT", ownPath(world, "/event-types/hostile.schema"), `{"schema":${text},"example":1}`),
  /** The first line is the JSON of a schema, the second that of an event's data. */
  async "data for a schema"(text, world) {
    const [schema, data] = text.split("\n"), type = "hostile.data";
    await ask(world, "PUT", ownPath(world, `/event-types/${type}`), `{"schema":${schema}}`);
    return await ask(world, "POST", ownPath(world, "/owners/o/events"), `{"type":"${type}","data":${data}}`);
  },
  /** The first line is a pattern, the rest is what it is matched with, a hundred times. */
  async pattern(text, world) {
    const end = text.indexOf("\n"), pattern = text.slice(0, end), data = text.slice(end + 1, 10_000);
    const schema = { type: "string", anyOf: [{ pattern }, {}] };
    const type = JSON.stringify({ schema });
    await ask(world, "PUT", ownPath(world, "/event-types/hostile.pattern"), type);
    const events = Array(100).fill({ type: "hostile.pattern", data });
    return await ask(world, "POST", ownPath(world, "/owners/o/events/batch"), JSON.stringify({ events }));
  },
  /** The first line is the JSON of a filter, the second that of an event's data. The trace answers once it is judged. */
  async filter(text, world) {
    const [filter, data] = text.split("\n"), type = "hostile.filter";
    await ask(world, "PATCH", await pathOfEndpoint(world, type), `{"filter":${filter}}`);
    const id = `e${Math.random().toString(36).slice(2)}`;
    await ask(
      world,
      "POST",
      ownPath(world, "/owners/o/events"),
      `{"type":"${type}","event_id":"${id}","data":${data}}`,
    );
    return await ask(world, "GET", `/v1/events/${id}/trace`);
  },
  /** The text is the inside of an endpoint's function. It is run for an event, and tried out. */
  async transformation(text, world) {
    const code = `export default (event) => { ${text} }`, path = await endpointWithCode(world, code);
    await appendTo(world, "hostile.code", 1);
    return await ask(world, "POST", `${path}/try`, JSON.stringify({ code }));
  },
  /** The first line is a search's text, the second the JSON of an event's data. */
  async search(text, world) {
    const [q = "", data] = text.split("\n"), type = "hostile.search";
    await ask(world, "PUT", ownPath(world, `/event-types/${type}`), "{}");
    await ask(world, "POST", ownPath(world, "/owners/o/events"), `{"type":"${type}","data":${data}}`);
    return await ask(world, "GET", ownPath(world, `/events?${new URLSearchParams({ q, type })}`));
  },
  /** The text is each field of each kind's `destination`. Without its `kind` no field would be read. */
  async destination(text, world) {
    for (const [kind, { fields, credentials }] of CONFIGURATIONS) {
      for (const name of Object.keys({ ...fields.shape, ...credentials.shape })) {
        const body = { events: ["*"], destination: { kind, [name]: text } };
        await ask(world, "POST", ownPath(world, "/webhooks"), JSON.stringify(body));
      }
    }
  },
  /** The text is a mail. */
  mail: (text, world) =>
    ask(world, "POST", `/v1/identities/${world.victim.ids.identity_id}/messages`, text, {
      "content-type": "message/rfc822",
    }),
  /** The text is what a receiver answers, again and again. */
  async answer(text, world) {
    const bytes = new TextEncoder().encode(text);
    world.receiver.behave = async (connection) => {
      for (let sent = 0; sent < MAX_ANSWER_BYTES; sent += bytes.length) await writeAll(connection, bytes);
    };
    await endpointFor(world, "hostile.answer");
    await appendTo(world, "hostile.answer", 10);
  },
  /** The text is what a client writes to the socket. */
  async socket(text, world) {
    const connection = await Deno.connect({ hostname: "127.0.0.1", port: world.victim.port });
    try {
      const answered = connection.read(new Uint8Array(1_000)).catch(() => null);
      await connection.write(new TextEncoder().encode(text)).catch(() => {});
      await Promise.race([answered, new Promise((late) => setTimeout(late, 500))]);
    } finally {
      connection.close();
    }
  },
  /** The text is the value of each header that the service reads. */
  async header(text, world) {
    const value = text.replace(/[^\x20-\x7e]/g, "x");
    for (
      const name of [
        "authorization",
        "cookie",
        "idempotency-key",
        "if-none-match",
        "x-forwarded-for",
        "content-type",
        "accept-encoding",
      ]
    ) {
      await ask(world, "POST", ownPath(world, "/owners/o/events"), "{}", { [name]: value });
    }
  },
};

/** The doors that the tables of the API and the console have. */
export function doorsOf(routes: readonly Route[]): Door[] {
  const doors: Door[] = Object.entries(PARTICULAR).map(([name, send]) => ({ name, send }));
  const fields = new Map<string, TextField[]>();
  for (const field of routes.flatMap(textFieldsOf)) {
    fields.set(field.name, [...fields.get(field.name) ?? [], field]);
  }
  for (const [name, all] of fields) {
    const send: Door["send"] = async (text, world) => {
      for (const field of all) await inField(field, text, world);
    };
    doors.push({ name: `field ${name}`, send });
  }
  doors.push(...collectionDoors(routes));
  for (const { method, path } of [...openRows, ...consoleRows]) {
    if (method !== "POST") continue;
    doors.push({ name: `form ${path}`, send: (text, world) => inForm(path, text, world) });
  }
  return doors;
}

/** A receiver sends no more than this on one connection. */
const MAX_ANSWER_BYTES = 4_000_000;
/** What fits a URL that anybody would take. */
const MAX_URL_TEXT = 10_000;

/** The text in one field of a request that is good otherwise. */
async function inField(
  { row, name, in: place, steps }: TextField,
  text: string,
  world: World,
): Promise<void> {
  const ids = row.dialect ? svixNamesOf(world) : world.victim.ids;
  const { method, path, body } = row.dialect
    ? svixRequest(row, ids, Date.now())
    : await goodRequest(row, ids);
  const short = encodeURIComponent(text.slice(0, MAX_URL_TEXT).toWellFormed());
  if (place === "path") {
    const other = row.path.replace(/\{(\w+)\}/g, (_, param) => param === name ? short : ids[param] ?? "x");
    await ask(world, method, other, body === undefined ? null : JSON.stringify(body));
  } else if (place === "query") await ask(world, method, `${path.split("?")[0]}?${name}=${short}`);
  else await ask(world, method, path, JSON.stringify(withValue(body, steps, text)));
}

/** A form of the console, with the text as the value of all its fields. */
async function inForm(path: string, text: string, world: World): Promise<void> {
  const { cookie, csrf, ids } = world.victim;
  const target = path.replace(
    /\{(\w+)\}/g,
    (_, param) => param === "scope" ? ids.tenant_id! : ids[param] ?? "x",
  );
  const value = encodeURIComponent(text);
  const names = [
    "key",
    "token",
    "code",
    "addresses",
    "url",
    "events",
    "filter",
    "headers",
    "description",
    "metadata",
    "external_id",
    "since",
    "until",
    "ids",
    "name",
    "next",
    ...path.includes("/event-types/") ? ["schema", "example"] : [],
  ];
  // Copies in other fields would put the form over its size limit.
  const body = `csrf=${csrf}&${
    (path.endsWith("/setup") ? ["payload"] : path.endsWith("/version") ? ["payload_version"] : names).map((
      name,
    ) => `${name}=${value}`).join("&")
  }`;
  await ask(world, "POST", target, body, {
    "content-type": "application/x-www-form-urlencoded",
    authorization: "",
    origin: world.origin,
    "sec-fetch-site": "same-origin",
    cookie,
  });
}
