// Where events come from and where they go, as it was typed.

/** What whoever typed the command can mend. */
export class Mistake extends Error {}

/** `3000`, `localhost:3000/hook` and `http://127.0.0.1:3000/hook` are URLs of one's own machine. */
export function targetOf(text) {
  const full = /^\d+(\/|$)/.test(text)
    ? `http://localhost:${text}`
    : /^https?:\/\//i.test(text)
    ? text
    : `http://${text}`;
  const url = URL.canParse(full) ? new URL(full) : null;
  if (url === null || url.username || url.password) {
    throw new Mistake(
      `${text} is not a receiver's URL. Give a port, localhost:3000/hook or a URL.`,
    );
  }
  return url;
}

/** The service, with the credentials for it. */
export function serviceOf(options, env) {
  const credential = options.token ?? options.key ?? env.PYLOTA_TOKEN ??
    env.PYLOTA_KEY;
  if (!credential) {
    throw new Mistake(
      "Give an API key with --key or PYLOTA_KEY, or a token of the portal with --token.",
    );
  }
  if (!/^[\w-]+$/.test(credential)) {
    throw new Mistake("The key or token contains invalid characters.");
  }
  // npx tells its commands which package they are from. That is the address that was typed.
  const url = baseOf(options.url ?? env.PYLOTA_URL ?? env.npm_config_package);
  if (url === null) {
    throw new Mistake(
      "Give the service's URL with --url or PYLOTA_URL.",
    );
  }
  return { url, credential, tenant: options.tenant };
}

/**
 * The query parameters for `--body` and `--svix-headers`.
 * @param {{ body?: string | undefined, "svix-headers"?: string | undefined }} options
 */
export function formatOf({ body, "svix-headers": svix }) {
  if (![undefined, "envelope", "data"].includes(body)) {
    throw new Mistake("--body must be envelope or data.");
  }
  if (![undefined, "on", "off"].includes(svix)) {
    throw new Mistake("--svix-headers must be on or off.");
  }
  return {
    ...body && { body },
    ...svix && { svix_headers: String(svix === "on") },
  };
}

/** What may follow the service's own URL: a route at the host's root, or at the end `/v1`, a package or a slash. */
const ROUTE =
  /^\/(v1|console|docs|health|ready|metrics|openapi\.json)(\/.*)?$|^\/api\/v1\/?$|\/+(v1\/?|[^/]+\.tgz)?$/;

/**
 * `https://example.com/hooks/pylota-cli-1.2.3.tgz` → `https://example.com/hooks`
 * @param {string | undefined} text
 */
export function baseOf(text) {
  if (!text || !/^https?:\/\//i.test(text) || !URL.canParse(text)) return null;
  const { origin, pathname } = new URL(text);
  return origin + pathname.replace(ROUTE, "");
}
