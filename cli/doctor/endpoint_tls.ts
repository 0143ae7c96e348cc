/** Reads an endpoint's own TLS settings, for a handshake with its receiver. */
import { secretAad } from "../../actors/delivery/endpoints/secrets.ts";
import { readIdentity } from "../../actors/delivery/endpoints/tls.ts";
import type { TlsOptions } from "../../lib/postgres/sockets.ts";
import { realNow } from "../../lib/runtime/ports.ts";
import type { Sealer } from "../../lib/runtime/seal.ts";
import type { Kv } from "../../lib/store/kv.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";

/** What an endpoint's settings change of a handshake. @throws when they cannot be read */
export type TlsOf = (row: EndpointRow) => Promise<Partial<TlsOptions>>;

export const tlsReader = (kv: Kv, sealer: Sealer): TlsOf => async (row) => {
  if (row.tls === undefined) return {};
  const key = row.tls_enc === undefined ? null : await sealer.open(row.tls_enc, secretAad("tls_enc", row.id));
  const identity = await readIdentity(kv, row, key, realNow());
  if (identity === null) throw new Error("its certificates are missing from the store");
  return {
    ...identity.ca !== undefined && { caCerts: identity.ca.split(/(?=-----BEGIN)/) },
    ...identity.key !== undefined && { identity: { cert: identity.certificate!, key: identity.key } },
  };
};
