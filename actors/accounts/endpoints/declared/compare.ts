/** Finds what must change so that an endpoint equals its declaration. The update itself runs as a dry run. */
import { isDeepStrictEqual } from "node:util";
import type * as z from "zod";
import { type ApiError, invalidRequest } from "../../../../lib/errors.ts";
import { fieldsAt } from "../../../../lib/json/meant_field.ts";
import { isObject } from "../../../../lib/json_schema/run.ts";
import type { Budget } from "../../../../lib/runtime/budget.ts";
import type { Sandbox } from "../../../../lib/runtime/ports.ts";
import { formatSecret, parseSecret } from "../../../../lib/signing/signing.ts";
import { DryRunCommitter } from "../../../../lib/store/commit/dry_run.ts";
import type { Kv, Write } from "../../../../lib/store/kv.ts";
import type { FieldChange } from "../../../../lib/store/rows/audit.ts";
import type { CertificatesRow } from "../../../../lib/store/rows/endpoint_auth.ts";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { withoutValues } from "../../../audit/changes.ts";
import { checkChatCode } from "../chat/check_fit.ts";
import { checkCode } from "../../../delivery/transform/check_code.ts";
import { endpointChanges, hasChanged } from "../audit_fields.ts";
import { hasSecret } from "../credentials/signing_secret.ts";
import { type By, type EndpointDeps, updateEndpoint } from "../endpoints.ts";
import type { EndpointPatch, NewEndpoint } from "../settings/all.ts";
import {
  currentCode,
  currentVersion,
  declaredSettings,
  type Fields,
  withDefaults,
  withLineFeeds,
} from "./declaration.ts";

/** Each of `patch`, `code` and `secret` is undefined if that part is as declared. */
export interface EndpointDifference {
  patch: EndpointPatch | undefined;
  code: string | null | undefined;
  secret: string | undefined;
  /** The row after the patch. */
  row: EndpointRow;
  fields: FieldChange[];
}

/** @param old with its whole URL @throws ApiError what the update would throw */
export async function compareEndpoint(
  d: EndpointDeps & { sandbox: Sandbox },
  old: EndpointRow,
  given: NewEndpoint,
  by: By,
  budget: Budget,
): Promise<EndpointDifference> {
  const whole = withDefaults(given, old),
    patch = patchOf(old, given, whole),
    committer = new DryRunCommitter();
  if (patch.payload_version === await currentVersion(d.kv, old)) delete patch.payload_version;
  const row = await updateEndpoint({ ...d, committer }, old.id, patch, by, budget);
  const fields = await endpointChanges(d.sealer, old, row, false);
  const note = (field: string, old: unknown = "", next: unknown = ""): void =>
    void fields.push(withoutValues({ field, old, new: next }));
  // Neither the letter case of a header nor an intermediate certificate is among those fields.
  if (fields.length === 0 && await hasChanged(d.sealer, old, row)) note("headers");
  if (fields.length === 0 && await hasNewChain(d.kv, row, committer.writes)) note("tls.client_certificate");
  const isPatched = fields.length > 0;

  const code = withLineFeeds(whole.code), oldCode = await currentCode(d.kv, old);
  if (code !== oldCode) note("transformation", oldCode, code);
  if (code !== oldCode && code !== null) {
    checkChatCode(row, code, "transformation");
    await checkCode(d.sandbox, { endpoint: row, code }, "transformation.code");
  }
  const isRotated = given.secret !== undefined &&
    !await hasSecret(d, old, formatSecret(parseSecret(given.secret)!));
  if (isRotated) note("secret");
  return {
    row,
    fields,
    patch: isPatched ? patch : undefined,
    code: code === oldCode ? undefined : code,
    secret: isRotated ? given.secret : undefined,
  };
}

/** An update that replaces every setting. */
function patchOf(old: EndpointRow, given: NewEndpoint & Fields, whole: NewEndpoint & Fields): EndpointPatch {
  if (old.destination?.kind !== given.destination?.kind) throw cannotChange("destination.kind");
  const patch: Fields = {};
  for (const [name, { update, show }] of declaredSettings) {
    const value = given[name] === null ? null : whole[name];
    if (update) patch[name] = withNulls(update, value);
    else if (value !== show!(old, true)) throw cannotChange(name);
  }
  // Only an explicit `enabled: true` overrules the service, which disables an endpoint that keeps failing.
  const enabled = given.enabled ?? (old.enabled || old.disabled_reason === "manual");
  return {
    ...patch,
    replaces: true,
    isBodyDefault: given.body === undefined,
    code: whole.code ?? null,
    enabled: enabled === old.enabled ? undefined : enabled,
  };
}

const cannotChange = (path: string): ApiError =>
  invalidRequest([{ path, message: "cannot change: give the entry another name to create a new endpoint" }]);

/** In an update, a member that is left out stays. Null removes it. */
function withNulls(schema: z.ZodType, value: unknown): unknown {
  if (!isObject(value)) return value;
  const absent = fieldsAt(schema, []).filter((name) =>
    value[name] === undefined && schema.safeParse({ ...value, [name]: null }).success
  );
  return { ...value, ...Object.fromEntries(absent.map((name) => [name, null])) };
}

async function hasNewChain(kv: Kv, row: EndpointRow, writes: readonly Write[]): Promise<boolean> {
  const key = endpointKeys.certificates(row.id);
  const write = writes.find((one) => "key" in one && isDeepStrictEqual(one.key, key));
  return write?.op === "set" &&
    (write.value as CertificatesRow).client_certificate !== (await kv.get(key)).value?.client_certificate;
}
