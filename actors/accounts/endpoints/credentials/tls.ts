/**
 * An endpoint's `tls`. Its row holds the sealed key and what is shown. The certificates have a row of their own,
 * because they are large and endpoint rows are cached.
 */
import { Buffer } from "node:buffer";
import { type KeyObject, X509Certificate } from "node:crypto";
import { invalidRequest, invalidState } from "../../../../lib/errors.ts";
import type { GuardedHttp } from "../../../../lib/http/guard/guarded_http.ts";
import type { Ids } from "../../../../lib/ids.ts";
import type { Sealer } from "../../../../lib/runtime/seal.ts";
import { type Kv, setRow, type Write } from "../../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../../lib/store/rows/endpoints.ts";
import { excludesClients, factsOf } from "../../../../lib/x509/certificates.ts";
import { readPem, toPem } from "../../../../lib/x509/pem.ts";
import { isKeyOf, readPrivateKey, toPkcs8 } from "../../../../lib/x509/private_key.ts";
import { secretAad } from "../../../delivery/endpoints/secrets.ts";
import { readTls, refuseTls, type TlsChange, type TlsGiven } from "./tls_input.ts";
import { hasNewTokenServer, isSameOrigin } from "./url_credentials.ts";

export interface TlsDeps {
  kv: Kv;
  now(): number;
  ids: Ids;
  sealer: Pick<Sealer, "seal" | "open">;
  guard: Pick<GuardedHttp, "whyNoTls">;
}

/**
 * Undefined: nothing changes.
 * @throws ApiError 400; 409 where this service would not use the settings
 */
export function checkTls(d: TlsDeps, given: TlsGiven | null | undefined): TlsChange | undefined {
  if (given === undefined) return undefined;
  if (given === null) return { chain: null, key: null, authorities: null };
  // Before they are read: a runtime that cannot use certificates may not be able to parse them either.
  if (d.guard.whyNoTls !== undefined && Object.values(given).some((text) => typeof text === "string")) {
    throw invalidState(
      `Cannot use a client certificate or a private authority on this service: ${d.guard.whyNoTls}.`,
      "They need the default transport, on Deno or Node on a machine of your own. Ask the service's operator.",
    );
  }
  return readTls(given, d.now());
}

/**
 * The row after the change, and the writes that go with it. Call it once the row has its URL and its `auth`.
 * @param old the endpoint before this change
 * @throws ApiError 400
 */
export async function withTls(
  d: TlsDeps,
  row: EndpointRow,
  change: TlsChange | undefined,
  old?: EndpointRow,
): Promise<{ row: EndpointRow; writes: Write[] }> {
  if (change?.key === undefined && old?.tls_enc !== undefined && hasNewTokenServer(row, old)) {
    throw refuseTls(
      "client_key",
      "must be given again, because the token server at a new scheme, host or port would get the client certificate",
    );
  }
  const changed = change === undefined ? { row, writes: [] } : await apply(d, row, change, old);
  if (changed.row.tls !== undefined && URL.parse(row.url)?.protocol !== "https:") {
    throw invalidRequest([{
      path: "tls",
      message: "needs an https URL: change the URL, or remove the TLS settings",
    }]);
  }
  return changed;
}

async function apply(
  d: TlsDeps,
  row: EndpointRow,
  change: TlsChange,
  old?: EndpointRow,
): Promise<{ row: EndpointRow; writes: Write[] }> {
  const { chain, key, authorities } = change, { tls: before, tls_enc: sealedBefore, ...bare } = row;
  // A certificate is public, so giving it again does not show that the caller has the key.
  if (key === undefined && sealedBefore !== undefined && !isSameOrigin(row.url, old!.url)) {
    throw refuseTls(
      "client_key",
      "must be given again, or be null, when the URL moves to another scheme, host or port",
    );
  }
  const rowKey = endpointKeys.certificates(row.id);
  const stored = before === undefined ? null : (await d.kv.get(rowKey)).value;
  if (chain || key) await checkPair(d, row, change, stored?.client_certificate ?? null);
  const client = chain === undefined ? before?.client_certificate ?? null : chain &&
    { ...factsOf(chain[0]!), ...excludesClients(chain[0]!) && { excludes_clients: true as const } };
  const ca = authorities === undefined ? before?.ca ?? null : authorities?.map(factsOf) ?? null;
  if (client === null && ca === null) {
    return { row: bare, writes: before === undefined ? [] : [{ op: "delete", key: rowKey }] };
  }
  const revision = d.ids.ulid();
  const sealed = key
    ? await d.sealer.seal(new Uint8Array(toPkcs8(key)), secretAad("tls_enc", row.id))
    : sealedBefore;
  return {
    row: {
      ...bare,
      tls: { revision, client_certificate: client, ca },
      ...client !== null && { tls_enc: sealed! },
    },
    writes: [setRow(rowKey, {
      revision,
      client_certificate: chain === undefined ? stored?.client_certificate ?? null : pemOf(chain),
      ca: authorities === undefined ? stored?.ca ?? null : pemOf(authorities),
    })],
  };
}

const pemOf = (certificates: X509Certificate[] | null): string | null =>
  certificates?.map(({ raw }) => toPem("CERTIFICATE", raw)).join("") ?? null;

/** Certificate and key must match, also where one of them is the stored one. */
async function checkPair(
  d: TlsDeps,
  row: EndpointRow,
  { chain, key }: TlsChange,
  storedChain: string | null,
): Promise<void> {
  if (chain === null || (chain === undefined && storedChain === null)) {
    throw refuseTls("client_certificate", "is required with a key");
  }
  if (key === null || (key === undefined && row.tls_enc === undefined)) {
    throw refuseTls("client_key", "is required with a certificate");
  }
  const leaf = chain?.[0] ?? new X509Certificate(readPem(storedChain!).certificates[0]!);
  if (isKeyOf(leaf, key ?? await storedKey(d, row))) return;
  if (key === undefined) {
    throw refuseTls(
      "client_certificate",
      "does not match the stored key: give the certificate's own key with it",
    );
  }
  throw refuseTls(
    "client_key",
    `does not match the ${chain ? "" : "stored "}certificate "${
      factsOf(leaf).subject
    }": give the key that it was issued for`,
  );
}

async function storedKey(d: TlsDeps, row: EndpointRow): Promise<KeyObject> {
  try {
    return readPrivateKey(Buffer.from(await d.sealer.open(row.tls_enc!, secretAad("tls_enc", row.id))));
  } catch {
    throw refuseTls(
      "client_key",
      "must be given again, because the stored key cannot be decrypted with the master key",
    );
  }
}
