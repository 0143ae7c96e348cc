/** What the fixtures of the AWS kinds share. The key is made up. */
export const KEY = {
  access_key_id: "ASIAMADEUP0123456789",
  secret_access_key: "made/up+secret0123456789abcdefghijklmnopq",
  session_token: "MadeUpSessionToken//0123456789+abcdefghij==",
};
export const SECRETS = Object.values(KEY);

export const xmlError = (code: string, message = ""): string =>
  `<?xml version="1.0"?><Error><Code>${code}</Code><Message>${message}</Message></Error>`;
export const jsonError = (code: string, message = ""): string => JSON.stringify({ __type: code, message });
