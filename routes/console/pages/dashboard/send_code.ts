/** The code that sends a first event, in each language of the checklist. Pure. */
import { quoted } from "../delivery/curl.ts";

export interface FirstEvent {
  /** The service's. */
  url: string;
  tenant: string;
  type: string;
  /** As JSON. */
  data: string;
}

const json = JSON.stringify;
const sql = (text: string): string => `'${text.replaceAll("'", "''")}'`;

export const SEND_CODE: ReadonlyMap<string, (event: FirstEvent) => string> = new Map([
  ["curl", ({ url, tenant, type, data }) =>
    `curl ${quoted(`${url}/v1/events`)} \\
  -H "Authorization: Bearer $PYLOTA_KEY" \\
  -H "Content-Type: application/json" \\
  -d ${quoted(`{"tenant":${json(tenant)},"type":${json(type)},"data":${data}}`)}`],
  ["Node", ({ url, tenant, type, data }) =>
    `import { Pylota } from "pylota";

const hooks = new Pylota(process.env.PYLOTA_KEY, { url: ${json(url)} });
await hooks.send(${json(tenant)}, ${json(type)}, ${data});`],
  ["Python", ({ url, tenant, type, data }) =>
    `import os
from pylota import Pylota

hooks = Pylota(os.environ["PYLOTA_KEY"], url=${json(url)})
hooks.send(${json(tenant)}, ${json(type)}, ${asPython(data)})`],
  [
    "SQL",
    ({ tenant, type, data }) =>
      `select pylota.emit(${[tenant, "first-event", type, data].map(sql).join(", ")});`,
  ],
]);

const PYTHON_WORDS: Readonly<Record<string, string>> = { true: "True", false: "False", null: "None" };

const asPython = (data: string): string =>
  data.replace(
    /"(?:[^"\\]|\\.)*"|true|false|null/g,
    (token) => PYTHON_WORDS[token] ?? json(JSON.parse(token)),
  );
