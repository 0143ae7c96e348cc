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

/**
 * The service, with the credentials for it.
 * @param {(text: string) => void} warn
 */
export function serviceOf(options, env, warn = () => {}) {
  const [source, credential] = firstGiven(["--token", "--key", "PYLOTA_TOKEN", "PYLOTA_KEY"], options, env);
  if (!credential) {
    throw new Mistake(
      "Give an API key with --key or PYLOTA_KEY, or a token of the portal with --token.",
    );
  }
  if (!/^[\w-]+$/.test(credential)) {
    throw new Mistake(
      `${source} contains invalid characters, such as quotes or a comment. Give the key or token alone.`,
    );
  }
  if (source === "--token" && "key" in options) throw new Mistake("Give --key or --token, not both.");
  if (source === "PYLOTA_TOKEN" && "PYLOTA_KEY" in env) {
    warn("PYLOTA_KEY has no effect while PYLOTA_TOKEN is set.");
  }
  // npx tells its commands which package they are from. That is the address that was typed.
  const [urlSource, written] = firstGiven(["--url", "PYLOTA_URL"], options, env);
  const url = baseOf(written ?? env.npm_config_package), origin = baseOf(env.npm_config_package);
  if (url === null) {
    throw new Mistake(
      urlSource
        ? `${urlSource} must be the service's URL, without quotes, and begin with https:// or http://.`
        : "Give the service's URL with --url or PYLOTA_URL.",
    );
  }
  const ignored = urlSource && ignoredLogin(urlSource, written);
  if (ignored) warn(ignored);
  if (urlSource === "PYLOTA_URL" && origin !== null && origin !== url) {
    throw new Mistake(
      `This command is from ${origin}, but PYLOTA_URL names ${url}. Unset PYLOTA_URL, or choose with --url.`,
    );
  }
  // A key in the environment belongs to the service beside it, and must not be sent to another.
  const ambient = baseOf(env.PYLOTA_URL?.trim());
  if (!source.startsWith("--") && ambient !== null && ambient !== url) {
    throw new Mistake(
      `${source} belongs to ${ambient}, but --url names ${url}. Give that service's key with --key, or unset PYLOTA_URL.`,
    );
  }
  return { url, credential, tenant: options.tenant };
}

/** The name and value of the first option or variable that is given. An empty variable counts as not set. */
function firstGiven(names, options, env) {
  for (const name of names) {
    const value = name.startsWith("--") ? options[name.slice(2)] : env[name]?.trim() || undefined;
    if (value === undefined) continue;
    if (/\$[{(]|(^|\/\/)\$[A-Za-z_]/.test(value)) {
      throw new Mistake(
        `${name} has a variable that was not expanded, such as $NAME. Give the value itself.`,
      );
    }
    return [name, value];
  }
  return [];
}

/**
 * A warning if `baseOf` drops a login, which a proxy in front of the service may need.
 * @param {string} name
 * @param {string} url
 */
export function ignoredLogin(name, url) {
  const { username, password } = new URL(url);
  return username || password ? `The user name and password in ${name} are not sent.` : null;
}

/**
 * The query parameters for `--source`, `--body`, `--svix-headers` and `--payload-version`.
 * @param {Partial<Record<"source" | "body" | "svix-headers" | "payload-version", string | undefined>>} options
 */
export function formatOf({ source, body, "svix-headers": svix, "payload-version": version }) {
  if (![undefined, "envelope", "data"].includes(body)) {
    throw new Mistake("--body must be envelope or data.");
  }
  if (![undefined, "on", "off"].includes(svix)) {
    throw new Mistake("--svix-headers must be on or off.");
  }
  return {
    ...source !== undefined && { source },
    ...body && { body },
    ...svix && { svix_headers: String(svix === "on") },
    ...version !== undefined && { payload_version: version },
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
