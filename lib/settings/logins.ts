/** Gives each setting that holds a login for another server its `Credential`, if the setting came from a file. */
import { isPostgresUrl } from "../postgres/address.ts";
import type { Credential } from "../runtime/credential.ts";
import { findDriver, type Storage } from "../store/storage.ts";
import { type Egress, type EgressProxy, egressProxy } from "./egress.ts";
import { LoginFiles, type LoginFormat, POSTGRES_URL, POSTGRES_URLS, TOKEN } from "./login_files.ts";
import type { OidcSettings } from "./oidc.ts";
import { type Smtp, type SmtpServer, smtpUrl } from "./smtp.ts";

export interface Logins {
  readonly files: LoginFiles;
  /** The URL of a PostgreSQL store, or the token of a KV store. */
  readonly store: Credential<string> | undefined;
  /** In the order of `PM_OUTBOX`. */
  readonly outboxes: readonly (Credential<string> | undefined)[];
}

interface LoginSettings {
  store: string;
  outboxes: readonly string[];
  egress: Egress;
  smtp: Smtp | null;
  oidc?: OidcSettings | null;
  logins?: Logins;
}

const SMTP_URL: LoginFormat<SmtpServer> = {
  parse: (text) => [smtpUrl.parse(text)],
  split: ({ login, ...target }) => ({ target, login: login() }),
};
const PROXY_URL: LoginFormat<EgressProxy> = {
  parse: (text) => [egressProxy.parse(text)],
  split: ({ authorization, ...target }) => ({ target, login: authorization() }),
};

/** @param env with its `NAME_FILE` variables */
export function withLogins<S extends LoginSettings>(
  settings: S,
  env: Readonly<Record<string, string>>,
  storage: Storage,
): S {
  if (storage.files === null) return settings;
  const files = new LoginFiles(env, storage.files), { store, outboxes, egress, smtp, oidc } = settings;
  const token = findDriver(storage, store)?.needs?.[0];
  const logins: Logins = {
    files,
    store: isPostgresUrl(store)
      ? files.credentialOf("PM_STORE", store, POSTGRES_URL)
      : token === undefined
      ? undefined
      : files.credentialOf(token, env[token]!, TOKEN),
    outboxes: outboxes.map((url) => files.credentialOf("PM_OUTBOX", url, POSTGRES_URLS)),
  };
  const proxy = egress.proxy && files.credentialOf("PM_EGRESS_PROXY", egress.proxy, PROXY_URL);
  const server = smtp && files.credentialOf("PM_SMTP_URL", smtp.server, SMTP_URL);
  const secret = oidc && files.credentialOf("PM_OIDC_CLIENT_SECRET", oidc.clientSecret(), TOKEN);
  if (![logins.store, ...logins.outboxes, proxy, server, secret].some(Boolean)) return settings;
  return Object.freeze({
    ...settings,
    logins,
    ...proxy && { egress: { ...egress, proxy: { ...egress.proxy, credential: proxy } } },
    ...server && { smtp: { ...smtp, credential: server } },
    ...secret && { oidc: { ...oidc, credential: secret } },
  });
}
