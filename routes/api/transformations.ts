/** An endpoint's own code: set it, try it out, read its versions, take it away. */
import * as z from "zod";
import type { EndpointDeps } from "../../actors/accounts/endpoints/endpoints.ts";
import { isOfPortal, readsAnswers, wider } from "../../actors/accounts/model/reach.ts";
import {
  codeOfVersion,
  setTransformation,
  versionsOf,
} from "../../actors/accounts/endpoints/transformations.ts";
import { codeWarnings } from "../../actors/delivery/transform/check_code.ts";
import type { Output } from "../../actors/delivery/transform/made.ts";
import { outputOfAttempt } from "../../actors/delivery/transform/output_store.ts";
import { READY, READY_NAMES } from "../../actors/delivery/transform/ready.ts";
import { firstCodeError } from "../../actors/delivery/transform/waiting_for_code.ts";
import { invalidRequest } from "../../lib/errors.ts";
import { CODE_VERSIONS_KEPT, MAX_CODE_CHARS, MAX_CODE_LOG_LINES } from "../../lib/runtime/sandbox/limits.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { AttemptRow } from "../../lib/store/rows/attempts.ts";
import type { KeyRow } from "../../lib/store/rows/control.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { codeVersionOf, type TransformationRow } from "../../lib/store/rows/transformations.ts";
import { demand } from "../server/auth.ts";
import { instantShown, iso } from "../server/schemas.ts";
import { idOf, type Route, route, type Uses } from "../server/table.ts";
import { settingNames } from "../../lib/http/endpoint_headers.ts";

const codeGiven = z.strictObject({
  code: z.string().min(1).max(MAX_CODE_CHARS).optional().meta({
    description: "A JavaScript module, such as `export default (event) => ({ body, headers })`. " +
      "Its result may also have `contentType`, and `cancel: true` to skip the event.",
  }),
  ready: z.enum(READY_NAMES).optional().meta({ description: "In place of `code`: a built-in template." }),
  version: z.int().positive().optional().meta({ description: "In place of `code`: that of this version." }),
}).refine((given) => Object.keys(given).length === 1, {
  path: ["code"],
  message: "or else `ready` or `version` must be given, and only one of them",
});

/** @throws ApiError 400 */
async function codeOf(kv: Kv, { id }: EndpointRow, given: z.output<typeof codeGiven>): Promise<string> {
  if (given.version === undefined) return given.code ?? READY[given.ready!].code;
  const code = await codeOfVersion(kv, id, given.version);
  if (code) return code;
  throw invalidRequest([{ path: "version", message: "is not kept, or has no code" }]);
}

const versionShown = z.object({
  version: z.int(),
  code: z.string().nullable().meta({ description: "Null: this change removed the code." }),
  key_id: z.string().nullable().meta({ description: "The key or portal link that made the change." }),
  key_name: z.string().nullable().meta({ description: "Null: hidden from this key." }),
  created_at: instantShown,
});
export type VersionShown = z.output<typeof versionShown>;

function showVersion({ version, code, by, created_at }: TransformationRow, key: KeyRow): VersionShown {
  const named = by !== null && (isOfPortal(key) ? isOfPortal(by) : !wider(by.level, key.level));
  return {
    version,
    code,
    key_id: by?.id ?? null,
    key_name: named ? by.name : null,
    created_at: iso(created_at),
  };
}

const transformationShown = z.object({
  version: z.int().nullable().meta({ description: "The version in use. Null: events are sent as they are." }),
  waiting: z.int().meta({ description: "Events that wait because the code has failed on them." }),
  error: z.string().nullable().meta({
    description: "How it failed on the oldest of them. Null: none waits, or the key may not read events.",
  }),
  versions: z.array(versionShown).meta({ description: `The last ${CODE_VERSIONS_KEPT}, newest first.` }),
});
export type TransformationShown = z.output<typeof transformationShown>;

export const spellingsShown = z.array(z.string()).optional().meta({
  description:
    "`headers` has lower-case names. These are the names that are sent in another spelling, such as `X-Api-Key`. Absent: none.",
});

const outputShown = z.object({
  headers: z.record(z.string(), z.string()).meta({
    description: "With `content-type`, unless that is `application/json`.",
  }),
  header_spellings: spellingsShown,
  body: z.string(),
});

/** An endpoint's own header is sent in place of the code's of that name. */
function showOutput(
  { headers, spellings = [], body }: Output,
  row: EndpointRow,
): z.output<typeof outputShown> {
  const replaced = settingNames(row),
    header_spellings = spellings.filter((name) => !replaced.includes(name.toLowerCase()));
  return {
    headers: Object.fromEntries(Object.entries(headers).filter(([name]) => !replaced.includes(name))),
    ...header_spellings.length > 0 && { header_spellings },
    body: new TextDecoder("utf-8", { ignoreBOM: true }).decode(body),
  };
}

export const transformedShown = outputShown.extend({ version: z.int() }).nullable().meta({
  description: "The transformation's output, which was sent in place of the envelope. Null: the " +
    "envelope was sent, its payload is gone, or the key may not read events, or is of one identity.",
});

export async function showTransformed(kv: Kv, endpoint: EndpointRow, attempt: AttemptRow, key: KeyRow) {
  if (endpoint.transformation === undefined || !readsAnswers(key)) return null;
  const output = await outputOfAttempt(kv, endpoint.id, attempt);
  return output && { ...showOutput(output, endpoint), version: output.version };
}

const triedShown = z.object({
  event_id: idOf("event").nullable().meta({
    description: "Null: there is no event yet, so a test's was taken.",
  }),
  event_type: z.string(),
  waiting: z.boolean().meta({ description: "The code in use has failed on this event." }),
  output: outputShown.nullable().meta({ description: "Null: the code fails, or skips the event." }),
  skipped: z.boolean().meta({ description: "The code returns `cancel: true`, so nothing would be sent." }),
  error: z.string().nullable(),
  logs: z.array(z.string()).meta({
    description: `The first ${MAX_CODE_LOG_LINES} lines that it wrote to \`console\`.`,
  }),
  warnings: z.array(z.string()).meta({
    description: "What the run ignored, such as extra fields of the result.",
  }),
});
export type TriedShown = z.output<typeof triedShown>;

const path = "/v1/webhooks/{webhook_id}/transformation";
const params = { webhook_id: idOf("endpoint") };
const scope = { by: "endpoint", param: "webhook_id" } as const;

export const transformationRoutes: Route<EndpointDeps & Uses<"backlog" | "deliveries" | "sandbox">>[] = [
  route({
    method: "GET",
    path,
    permission: "webhooks:read",
    scope,
    summary: "Read an endpoint's transformation: its versions, who made each, and what waits for it.",
    params,
    response: transformationShown,
    status: 200,
    handler: async ({ endpoint, key, services: { kv, backlog } }) => {
      const [versions, { endpoints }, error] = await Promise.all([
        versionsOf(kv, endpoint.id),
        backlog.read(endpoint.id),
        firstCodeError(kv, endpoint),
      ]);
      const body: TransformationShown = {
        version: codeVersionOf(endpoint),
        // The count may be some seconds old.
        waiting: error === null ? 0 : endpoints.get(endpoint.id)?.for_code ?? 1,
        error: readsAnswers(key) ? error : null,
        versions: versions.map((row) => showVersion(row, key)),
      };
      return { body };
    },
  }),
  route({
    method: "PUT",
    path,
    permission: "webhooks:manage",
    feature: "transformations",
    scope,
    summary:
      "Set an endpoint's transformation, as a new version. Events that waited for it are retried, even if the code is the same.",
    params,
    body: codeGiven,
    response: versionShown.extend({
      warnings: z.array(z.object({ path: z.string(), message: z.string() })).optional().meta({
        description:
          "The code is saved, but returns extra fields, or is the template of another chat service.",
      }),
    }),
    status: 200,
    handler: async ({ endpoint, body, key, services }) => {
      const made = await setTransformation(
        services,
        endpoint.id,
        await codeOf(services.kv, endpoint, body),
        key,
      );
      if (!endpoint.paused_at) await services.deliveries.unpark(endpoint.id);
      const field = Object.keys(body)[0]!;
      const warnings = await codeWarnings(services.sandbox, endpoint, made!.code, field);
      return { body: { ...showVersion(made!, key), ...warnings.length > 0 && { warnings } } };
    },
  }),
  route({
    method: "DELETE",
    path,
    permission: "webhooks:manage",
    feature: "transformations",
    scope,
    summary: "Remove an endpoint's transformation. Events that waited for it are sent as they are.",
    params,
    status: 204,
    handler: async ({ endpoint, key, services }) => {
      await setTransformation(services, endpoint.id, null, key);
      if (!endpoint.paused_at) await services.deliveries.unpark(endpoint.id);
      return {};
    },
  }),
  route({
    method: "POST",
    path: `${path}/try`,
    permission: "webhooks:manage",
    feature: "transformations",
    scope,
    summary:
      "Run code on up to five events, and send nothing: the two oldest on which the saved code has failed, then the newest. The key needs events:read, too.",
    params,
    body: codeGiven,
    response: z.object({ results: z.array(triedShown) }),
    status: 200,
    idempotent: false, // a kept answer would be content that no erasure finds
    handler: async ({ endpoint, body, key, services }) => {
      demand(key, "events:read");
      const tried = await services.deliveries.tryOut(endpoint.id, await codeOf(services.kv, endpoint, body));
      const results = tried.map(({ id, type, waiting, made, logs, warnings }): TriedShown => ({
        event_id: id,
        event_type: type,
        waiting,
        output: "body" in made ? showOutput(made, endpoint) : null,
        skipped: "skipped" in made,
        error: "error" in made ? made.error : null,
        logs,
        warnings,
      }));
      return { body: { results } };
    },
  }),
];
