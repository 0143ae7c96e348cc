/** Reads and writes the cookies that hold tokens. */
import type { Services } from "../../server/services.ts";

/**
 * A portal's cookie is named after the id in its URLs. `guest` names a browser before it signs in. `sso_…` holds a sign-in
 * that is in progress at the identity provider (`flow.ts`). `scope` holds the tenant or partner that an operator has chosen.
 */
export type CookieName = "guest" | "session" | "scope" | `portal_${string}` | `sso_${string}`;

export class Cookies {
  /** The request's tokens, oldest cookie first. A cookie that is given twice is left out. */
  readonly tokens = new Map<CookieName, string>();
  /** The `Set-Cookie` headers of the response. */
  readonly changes: string[] = [];
  readonly #isSecure: boolean;
  /** `__Host-` binds a cookie to this host and to TLS. Plain HTTP is for local use. */
  readonly #prefix: string;

  constructor({ headers, url }: Request, { config }: Pick<Services, "config">) {
    this.#isSecure = config.keyMode === "live" || config.publicUrl?.isHttps || url.startsWith("https:");
    this.#prefix = this.#isSecure ? "__Host-pm_" : "pm_";
    const pattern = new RegExp(`(?:^|;) *${this.#prefix}(\\w+)=([^;]*)`, "g");
    const pairs = (headers.get("cookie") ?? "").matchAll(pattern);
    for (const [name, [first, second]] of Map.groupBy(pairs, (pair) => pair[1] as CookieName)) {
      const shape = name.startsWith("sso_") ? /^[\w.-]{43,1200}$/ : /^[\w-]{16,64}$/;
      if (second === undefined && shape.test(first![2]!)) this.tokens.set(name, first![2]!);
    }
  }

  /** 0 ms removes the cookie. @param isCrossSite for a frame in another site's page, and for that site alone */
  set(name: CookieName, token: string, maxAgeMs: number, isCrossSite = false): void {
    const site = isCrossSite ? "None; Secure; Partitioned" : this.#isSecure ? "Lax; Secure" : "Lax";
    const attributes = `Path=/; Max-Age=${maxAgeMs / 1_000}; HttpOnly; SameSite=${site}`;
    this.changes.push(`${this.#prefix}${name}=${token}; ${attributes}`);
  }
}
