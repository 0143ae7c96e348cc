/** An endpoint's `auth` on the command line. The options that are given decide its type. */
import type { Json } from "../../../api.ts";
import { CommandLineError, type Line } from "../../../command.ts";
import type { OptionGroup } from "../option_group.ts";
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
    scopes: { value: "'A B'", about: "OAuth2 scopes, separated by spaces or commas" },
    audience: { value: "TEXT", about: "the OAuth2 audience, which Auth0 asks for" },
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
    client_secret: await readSecret(line, "client-secret"),
    scopes: line.list("scopes"),
    audience: line.text("audience"),
  }),
};

export const authOptions: OptionGroup = {
  options: Object.assign({}, ...Object.values(OPTIONS)),
  unset: { auth: "auth" },
  async fields(line: Line): Promise<Record<string, unknown>> {
    const [first, second] = (Object.keys(OPTIONS) as Method[]).flatMap((method) => {
      const option = Object.keys(OPTIONS[method]).find((name) => line.text(name) !== undefined);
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
    ["scopes", auth?.scopes?.join(" ") || null],
    ["audience", auth?.audience],
  ],
};
