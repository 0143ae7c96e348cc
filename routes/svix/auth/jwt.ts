/**
 * HS256 tokens that a program signs itself with `PM_SVIX_JWT_SECRET`, as it would for Svix's server.
 *
 *   {"sub": "org_…"}                    acts as a platform key, with a view of the organization's import
 *   {"org": "org_…", "sub": "app_…"}    acts as a token of that application
 *
 * The platform key is a stored one, derived from the secret and created at first use. So audit rows and rate limits
 * name it, and revoking it ends every token of the secret.
 */
import { createHmac } from "node:crypto";
import { decode, verify } from "hono/jwt";
import * as z from "zod";
import type { Organization } from "../../../actors/accounts/tenants/imports/import_view.ts";
import { ensureKey, type KeyDeps } from "../../../actors/accounts/keys/api_keys.ts";
import { GRANTED, portalKey } from "../../../actors/accounts/portal/portal.ts";
import { portalActor } from "../../../actors/accounts/portal/user.ts";
import { principalOf } from "../../../actors/accounts/model/principal.ts";
import { mintKey, type ParsedKey } from "../../../lib/api_key_text.ts";
import { type Id, parseExternalId, parseId, PREFIX } from "../../../lib/ids.ts";
import { MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import { makeLru } from "../../../lib/lru.ts";
import type { KeyRow } from "../../../lib/store/rows/control.ts";
import { HS256_TOKEN, verifiedOrganization } from "../../../lib/svix/tokens.ts";
import { checkUsable } from "../../server/auth.ts";
import type { Uses } from "../../server/table.ts";
import { withImportView } from "./imports.ts";

/** How far ahead the signer's clock may be. */
const CLOCK_SKEW_MS = 15 * MINUTE_MS;
const MAX_CACHED_TOKENS = 1_000;

const organization = z.string().regex(/^org_/);
const times = { exp: z.number().nullish(), nbf: z.number().nullish() };
const claimsSchema = z.union([
  z.object({ org: organization, sub: z.string(), feature_flags: z.array(z.string()).nullish(), ...times }),
  z.object({ org: z.null().optional(), sub: organization, ...times }),
]);
type Claims = z.output<typeof claimsSchema>;

/** Why a token is refused. Every reason but `unverified` is told only after the signature has been verified. */
export type JwtRefusal = "unverified" | "claims" | "expired" | "early" | "application";

export const isJwt = (text: string): boolean => HS256_TOKEN.test(text);

/** Whether a token says that it is an application's. Its signature is not verified. */
export function claimsApplication(token: string): boolean {
  try {
    return isJwt(token) && typeof decode(token).payload.org === "string";
  } catch {
    return false;
  }
}

export type JwtDeps = KeyDeps & Uses<"keyCache" | "tenantNames" | "environments">;

export class JwtVerifier {
  readonly #services: JwtDeps;
  readonly #signingKey: Promise<CryptoKey>;
  readonly #verifyDigest: Organization["verify"];
  readonly #apiKey: ParsedKey;
  readonly #verified = makeLru<string, Claims>(MAX_CACHED_TOKENS);

  constructor(services: JwtDeps, secret: Uint8Array<ArrayBuffer>) {
    const bytes = (length: number): Uint8Array =>
      createHmac("sha256", services.pepper).update(`svix-jwt:${length}:`).update(secret).digest().subarray(
        0,
        length,
      );
    this.#services = services;
    this.#signingKey = crypto.subtle.importKey("raw", secret, { name: "HMAC", hash: "SHA-256" }, false, [
      "verify",
    ]);
    this.#verifyDigest = (digest) => verifiedOrganization(digest, secret);
    this.#apiKey = mintKey(services.mode, { bytes });
  }

  /** The key that a token acts as. @throws ApiError 401 if the key was revoked */
  async keyOf(token: string): Promise<KeyRow | JwtRefusal> {
    const claims = this.#verified.get(token) ?? await this.#verify(token), now = this.#services.now();
    if (typeof claims === "string") return claims;
    if ((claims.exp ?? Infinity) * SECOND_MS <= now) return "expired";
    if ((claims.nbf ?? 0) * SECOND_MS > now + CLOCK_SKEW_MS) return "early";
    const stored = await this.#services.keyCache.get(this.#apiKey.lookup) ?? await this.#createKey();
    checkUsable(stored, now);
    const organization = { id: claims.org ?? claims.sub, verify: this.#verifyDigest };
    const key = await withImportView(this.#services, stored, organization);
    if (!claims.org) return key;
    return await this.#applicationKey(key, claims.sub, claims.feature_flags ?? undefined) ?? "application";
  }

  async #verify(token: string): Promise<Claims | JwtRefusal> {
    // The library would read the system's clock.
    const options = { alg: "HS256", exp: false, nbf: false, iat: false } as const;
    const payload = await verify(token, await this.#signingKey, options).catch(() => null);
    if (payload === null) return "unverified";
    const claims = claimsSchema.safeParse(payload).data;
    if (claims === undefined) return "claims";
    this.#verified.set(token, claims);
    return claims;
  }

  #createKey(): Promise<KeyRow> {
    return ensureKey(this.#services, this.#apiKey, {
      name: "PM_SVIX_JWT_SECRET",
      permissions: ["tenants:manage", "webhooks:read", "webhooks:manage", "events:read", "events:write"],
    });
  }

  async #applicationKey(key: KeyRow, application: string, flags?: string[]): Promise<KeyRow | null> {
    if (parseExternalId(application) === null) return null;
    const tenant_id = parseId("tenant", await this.#services.tenantNames.idOf(principalOf(key), application));
    if (tenant_id === null) return null;
    // Each application has its own id, and so its own rate limit and idempotency keys.
    const link = tenant_id.replace(PREFIX.tenant, PREFIX.portalLink) as Id<"portalLink">;
    return portalKey({
      lookup: this.#apiKey.lookup,
      portal: {
        link,
        tenant_id,
        actor: portalActor(null, key),
        permissions: [...GRANTED.manage],
        ...flags && { feature_flags: flags },
      },
      created_at: key.created_at,
      expires_at: Number.MAX_SAFE_INTEGER,
    });
  }
}
