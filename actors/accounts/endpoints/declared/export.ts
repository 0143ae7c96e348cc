/**
 * Turns a stored endpoint into its declaration. Whatever is sealed and not shown to a read-only key becomes a
 * placeholder, so a new credential is withheld without an entry here.
 */
import { isDeepStrictEqual } from "node:util";
import { serviceOf } from "../../../../lib/destinations/chat/services.ts";
import { sendsEventsToWorkflow } from "../../../../lib/destinations/chat/url_problem.ts";
import { requestFormatOf } from "../settings/request_format.ts";
import type { KindName } from "../../../../lib/destinations/kinds.ts";
import { isSent, spelledName } from "../../../../lib/http/endpoint_headers.ts";
import { isObject } from "../../../../lib/json_schema/run.ts";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { maskUrl } from "../../../audit/mask.ts";
import type { SealedColumn } from "../../../delivery/endpoints/secrets.ts";
import { READY, READY_NAMES } from "../../../delivery/transform/ready.ts";
import { openMembers } from "../audit_fields.ts";
import type { EndpointDeps } from "../endpoints.ts";
import type { NewEndpoint } from "../settings/all.ts";
import { appliesTo } from "../settings/applicable.ts";
import { currentCode, currentVersion, declaredSettings, type Fields, withDefaults } from "./declaration.ts";

type ExportDeps = Pick<EndpointDeps, "kv" | "sealer">;

/** Stands for a secret, or for an id that only this service knows. */
export const WITHHELD = { withheld: true } as const;

export const isWithheld = (value: unknown): boolean => isObject(value) && value.withheld === true;

/** The settings in which an export may withhold values. */
export const WITHHELD_SETTINGS: readonly string[] = [
  "url",
  "identity_ids",
  "secret",
  ...declaredSettings.flatMap(([name, { secret }]) => secret ? name : []),
];

type Mask = (secret: unknown) => unknown;

/** Settings that have their default are left out. @param mask replaces each secret except the signing secret */
export async function exportEndpoint(
  d: ExportDeps,
  row: EndpointRow,
  mask: Mask = () => WITHHELD,
): Promise<Fields> {
  const { integration, destination } = row, fields: Fields = {};
  const target = destination ? { destination } : { integration, url: new URL(row.url).origin };
  const defaults = withDefaults(target as NewEndpoint, row);
  for (const [name, { show, secret }] of declaredSettings) {
    const shown = show!(row, false);
    if (secret && row[secret]) {
      fields[name] = withheld(shown, await openMembers(d.sealer, row, secret as SealedColumn), mask);
    } else if (name in target ? shown !== null : !isDeepStrictEqual(shown, defaults[name])) {
      fields[name] = shown;
    }
  }
  const code = await currentCode(d.kv, row), ready = READY_NAMES.find((name) => READY[name].code === code);
  const kind = (destination?.kind ?? integration ?? "webhook") as KindName;
  return {
    ...fields,
    ...spelledHeaders(row, fields),
    ...sendsEventsToWorkflow(row) && { body: requestFormatOf(row).body },
    ...row.tls && { tls: await exportTls(d, row, mask) },
    url: destination
      ? undefined
      : serviceOf(row) !== null || maskUrl(row.url) !== row.url
      ? mask(row.url)
      : row.url,
    payload_version: await currentVersion(d.kv, row),
    identity_ids: row.identity_ids?.map(mask),
    // That the service has disabled an endpoint is its state, and not its configuration.
    enabled: row.disabled_reason === "manual" ? false : undefined,
    ...appliesTo("secret", kind, row.url) && { secret: WITHHELD },
    ...code !== null && code !== defaults.code && { transformation: ready ? { ready } : { code } },
  };
}

function withheld(shown: unknown, sealed: unknown, mask: Mask): unknown {
  if (sealed === "" || isDeepStrictEqual(shown, sealed)) return sealed;
  if (Array.isArray(sealed)) return sealed.map(mask);
  if (!isObject(sealed)) return mask(sealed);
  const visible = isObject(shown) ? shown : {};
  return Object.fromEntries(
    Object.entries({ ...visible, ...sealed }).filter(([, value]) => value !== null)
      .map(([name, value]) => [name, withheld(visible[name], value, mask)]),
  );
}

/** Header names are stored in lower case, and sent as they were given. */
function spelledHeaders(row: EndpointRow, { headers, legacy_signature }: Fields): Fields {
  const sent = Object.entries(headers ?? {}).filter(([name]) => isSent(row, name));
  const spelled = (name: string | null): string | undefined =>
    name === null ? undefined : spelledName({ header_spellings: row.legacy_spellings }, name);
  return {
    headers: headers && Object.fromEntries(sent.map(([name, value]) => [spelledName(row, name), value])),
    legacy_signature: row.legacy_signature && {
      ...legacy_signature as Fields,
      header: spelled(row.legacy_signature.header),
      timestamp_header: spelled(row.legacy_signature.timestamp_header),
    },
  };
}

async function exportTls({ kv, sealer }: ExportDeps, row: EndpointRow, mask: Mask): Promise<Fields> {
  const key = row.tls_enc && (await openMembers(sealer, row, "tls_enc") as Fields).client_key;
  const { value } = await kv.get(endpointKeys.certificates(row.id));
  return {
    client_certificate: value?.client_certificate ?? undefined,
    client_key: row.tls_enc && mask(key && `-----BEGIN PRIVATE KEY-----\n${key}\n-----END PRIVATE KEY-----`),
    ca: value?.ca ?? undefined,
  };
}
