/**
 * Keeps each endpoint's OAuth2 token state in a sealed row, because providers count and bill the tokens that they
 * issue. The row is only a cache: without it an attempt fetches a token. A rotation of the master key
 * encrypts `auth` again, and so discards the token.
 */
import type { TokenState, TokenStore } from "../../../lib/http/auth/token_state.ts";
import type { EndpointId } from "../../../lib/ids.ts";
import type { BackgroundRunner } from "../../../lib/runtime/background/runner.ts";
import { TOKEN_STATE_KEPT_MS } from "../../../lib/store/ends.ts";
import type { LogContext } from "../model/log_context.ts";
import { sealAad, type Sealer, SealError } from "../../../lib/runtime/seal.ts";
import { change } from "../../../lib/store/commit/change.ts";
import type { CommitDeps } from "../../../lib/store/commit/committer.ts";
import { setRow, type Write } from "../../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../../lib/store/rows/endpoints.ts";

export interface StoredTokenDeps extends CommitDeps {
  sealer: Pick<Sealer, "seal" | "open">;
  background: BackgroundRunner;
  failed(what: string, error: unknown, about: LogContext): void;
}

/** A token belongs to one saving of `auth`, and may be bound to the client certificate (RFC 8705). */
export const credentialsVersion = ({ auth_enc, tls }: EndpointRow): string =>
  `${auth_enc} ${tls?.revision ?? ""}`;

const hasVersion = (row: EndpointRow | null, version: string): boolean =>
  row?.deleted_at === null && credentialsVersion(row) === version;

/** Deletes the token that a change or the deletion of its endpoint makes useless. */
export const tokenDeletions = (old: EndpointRow, row: EndpointRow): Write[] =>
  old.auth?.type === "oauth2" && !hasVersion(row, credentialsVersion(old))
    ? [{ op: "delete", key: endpointKeys.token(old.id) }]
    : [];

/** With other credentials the state does not open. */
const aadOf = (endpoint: EndpointId, version: string): string =>
  sealAad("oauth2_tokens", "state", `${endpoint} ${version}`);

export function makeTokenStore(d: StoredTokenDeps): TokenStore {
  const saving = d.background.activity("token");
  const failed = (endpoint_id: EndpointId, error: unknown): void => d.failed("token", error, { endpoint_id });

  /** The check of the endpoint's row keeps a token from outliving its endpoint or its credentials. */
  function write(endpoint: EndpointId, version: string, state: TokenState): Promise<void> {
    const plain = new TextEncoder().encode(JSON.stringify(state)), saved_at = d.now();
    return change(d.committer, `token ${endpoint}`, async () => {
      const { key, value, versionstamp } = await d.kv.get(endpointKeys.endpoint(endpoint));
      if (!hasVersion(value, version)) return { unit: null, result: undefined };
      const sealed = await d.sealer.seal(plain, aadOf(endpoint, version));
      const writes = [
        setRow(endpointKeys.token(endpoint), { sealed, saved_at }, { expireIn: TOKEN_STATE_KEPT_MS }),
      ];
      return { unit: { checks: [{ key, versionstamp }], writes }, result: undefined };
    });
  }

  return {
    async load(endpoint, version) {
      try {
        const { value } = await d.kv.get(endpointKeys.token(endpoint));
        if (value === null) return null;
        const plain = await d.sealer.open(value.sealed, aadOf(endpoint, version));
        const state: TokenState = JSON.parse(new TextDecoder().decode(plain));
        return { ...state, now: state.now + Math.max(d.now() - value.saved_at, 0) };
      } catch (error) {
        if (!(error instanceof SealError)) failed(endpoint, error);
        return null;
      }
    },
    save(endpoint, version, state) {
      saving.track(write(endpoint, version, state)).catch((error) => failed(endpoint, error));
    },
  };
}
