/** An endpoint's `auth` on the command line. The options that are given decide its type. */
import type { ExtraParams } from "../../../../lib/http/auth/credentials.ts";
import { paramLines, parseParamLines } from "../../../../lib/http/auth/extra_params.ts";
import type { Json } from "../../../api.ts";
import { CommandLineError, type Line } from "../../../command.ts";
import type { OptionGroup, ShownLine } from "../option_group.ts";
import { readSecret, secretOptions } from "../secret_option.ts";

const OPTIONS = {
  basic: {
    "basic-user": { value: "NAME", about: "basic authentication: the user name" },
    ...secretOptions("basic-password", "its password"),
  },
  key: secretOptions("basic-key", "basic authentication with an API key as the user name, and no password"),
  bearer: secretOptions("bearer-token", "a token for Authorization: Bearer"),
  oauth2: {
    "token-url": { value: "URL", about: "OAuth2 client credentials: where tokens are fetched" },
    "client-id": { value: "ID", about: "the OAuth2 client" },
    ...secretOptions("client-secret", "its secret"),
    "no-client-secret": { about: "authenticate the OAuth2 client by the client certificate" },
    scopes: { value: "A,B", about: "OAuth2 scopes, separated by spaces or commas; '' removes them" },
    audience: { value: "TEXT", about: "the OAuth2 audience, which Auth0 asks for" },
    "token-param": {
      value: "N=V",
      about: "a further field of the token request; replaces all, and '' removes them",
      many: true,
    },
  },
};
type Method = keyof typeof OPTIONS;

/** What is not given stays as it is stored. The service says what it misses. */
const READERS: Record<Method, (line: Line) => Promise<Json>> = {
  basic: async (line) => ({
    type: "basic",
    username: line.text("basic-user"),
    password: await readSecret(line, "basic-password"),
  }),
  key: async (line) => ({ type: "basic", username: await readSecret(line, "basic-key"), password: "" }),
  bearer: async (line) => ({ type: "bearer", token: await readSecret(line, "bearer-token") }),
  oauth2: async (line) => ({
    type: "oauth2",
    token_url: line.text("token-url"),
    client_id: line.text("client-id"),
    client_secret: await clientSecretOf(line),
    scopes: line.list("scopes"),
    audience: line.text("audience"),
    extra_params: extraParamsOf(line),
  }),
};

async function clientSecretOf(line: Line): Promise<string | null | undefined> {
  const secret = await readSecret(line, "client-secret");
  if (!line.has("no-client-secret")) return secret;
  if (secret !== undefined) {
    throw new CommandLineError("give --client-secret or --no-client-secret, not both");
  }
  return null;
}

function extraParamsOf(line: Line): ExtraParams | undefined {
  const given = line.all("token-param"), params = parseParamLines(given);
  if (params === null) {
    throw new CommandLineError("--token-param takes NAME=VALUE, such as resource=https://api.example.com");
  }
  return given.length === 0 ? undefined : params;
}

export const authOptions: OptionGroup = {
  options: Object.assign({}, ...Object.values(OPTIONS)),
  unset: { auth: "auth" },
  async fields(line: Line): Promise<Record<string, unknown>> {
    const [first, second] = (Object.keys(OPTIONS) as Method[]).flatMap((method) => {
      const option = Object.keys(OPTIONS[method]).find((name) => line.values[name] !== undefined);
      return option === undefined ? [] : [{ method, option }];
    });
    if (first === undefined) return {};
    if (second !== undefined) {
      throw new CommandLineError(
        `--${first.option} and --${second.option} belong to different kinds of authentication: give one`,
      );
    }
    return { auth: await READERS[first.method](line) };
  },
  show: ({ auth }) => [
    ["auth", auth?.type],
    ["user name", auth?.username],
    ["token url", auth?.token_url],
    ["client id", auth?.client_id],
    ["client secret", auth?.client_secret === null ? "none: the client certificate is used" : null],
    ["scopes", auth?.scopes?.join(" ") || null],
    ["audience", auth?.audience],
    ...paramLines(auth?.extra_params).map((text): ShownLine => ["token param", text]),
  ],
};
