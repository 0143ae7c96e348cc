/**
 * `pylota-webhooks verify`: checks whether the secret's holder signed a captured request. If not, it says what is wrong
 * and what nearly fits.
 */
import { Buffer } from "node:buffer";
import { realNow } from "../../lib/runtime/ports.ts";
import { TOLERANCE_S, type Verdict, verifySigned } from "../../lib/signing/verify.ts";
import { decodeUtf8 } from "../../lib/text/utf8.ts";
import { type Command, CommandLineError, type Line } from "../command.ts";
import { readBytes, readText } from "../files/read_file.ts";
import { warnIneffective } from "../option_warnings.ts";

export const SECRET = {
  value: "S|@FILE",
  about: "whsec_… or a public key, whpk_…; @FILE reads it from a file (needed)",
  many: true,
};

export const ENDPOINT_ID = { value: "ID", about: "whk_…: with it a public key checks v2a instead of v1a" };

/** The secrets on the command line. @throws CommandLineError without any. */
export async function secretsOf(line: Line): Promise<string[]> {
  const given = line.all("secret");
  if (given.length === 0) throw new CommandLineError("--secret is needed");
  const texts = given.map(async (text) =>
    text.startsWith("@") ? (await readText(text.slice(1))).trim() : text
  );
  const secrets = await Promise.all(texts);
  if (secrets.every((secret) => secret.startsWith("whsec_"))) {
    warnIneffective(line, ["endpoint-id"], "without a public key");
  }
  return secrets;
}

/** Reads header lines as `curl -i` and proxies show them, or one JSON object. The last of a name counts. */
export function headersOf(text: string): Headers {
  const headers = new Headers();
  const set = (name: string, value: unknown) => {
    try {
      headers.set(name, [value].flat().join(", "));
    } catch {
      throw new CommandLineError("--headers has a line that is not a header");
    }
  };
  if (text.trimStart().startsWith("{")) {
    let object: unknown;
    try {
      object = JSON.parse(text);
    } catch {
      throw new CommandLineError("--headers is neither header lines nor a JSON object");
    }
    for (const [name, value] of Object.entries(object as object)) set(name, value);
    return headers;
  }
  for (const line of text.split(/\r?\n/)) {
    const colon = line.replace(/^[<>] /, "").indexOf(":");
    const plain = line.replace(/^[<>] /, "");
    if (colon > 0 && !/\s/.test(plain.slice(0, colon))) {
      set(plain.slice(0, colon), plain.slice(colon + 1).trim());
    }
  }
  return headers;
}

export const verifyCommand: Command = {
  name: "verify",
  kind: "local",
  summary: "check a captured request: exit 0 when its signature holds, 1 with the reason when not",
  options: {
    secret: SECRET,
    "endpoint-id": ENDPOINT_ID,
    headers: { value: "FILE", about: "its headers: lines or a JSON object (needed)" },
    body: { value: "FILE", about: "its body, byte for byte; - is standard input (needed)" },
    at: { value: "TIME", about: "judge its time as of then (default now)" },
    tolerance: { value: "S", about: `seconds its time may be off (default ${TOLERANCE_S})` },
  },
  examples: [
    "pylota-webhooks verify --secret whsec_… --headers headers.txt --body body.json",
    "pylota-webhooks verify --secret @secret.txt --headers headers.txt --body - --at 2026-10-09T12:00:00Z < body.json",
  ],
  async run(line) {
    const secrets = await secretsOf(line);
    const headers = headersOf(await readText(line.need("headers")));
    const body = await readBytes(line.need("body"));
    const nowS = Math.floor((line.time("at") ?? realNow()) / 1_000);
    const tolerance = line.whole("tolerance", 0, 999_999_999) ?? TOLERANCE_S;
    const endpointId = line.text("endpoint-id");
    const judge = (bytes: Uint8Array, seconds: number) =>
      verifySigned(secrets, { header: (name) => headers.get(name), body: bytes, endpointId }, nowS, seconds);
    const verdict = judge(body, tolerance);
    if (verdict.ok) {
      const { id, timestamp, scheme } = verdict;
      line.answer({ valid: true, id, timestamp, scheme }, `valid: ${id}, signed with ${scheme}`);
      return 0;
    }
    const { fault, message } = verdict, hint = hintOf(verdict, body, judge);
    line.answer(
      { valid: false, fault, message, hint },
      `invalid: ${fault}: ${message}${hint ? `\n${hint}` : ""}`,
    );
    return 1;
  },
};

/** What would make the request valid, if that is known. People make two mistakes with captured requests. */
function hintOf(
  verdict: Verdict & { ok: false },
  body: Uint8Array,
  judge: (body: Uint8Array, tolerance: number) => Verdict,
): string | null {
  if (verdict.fault === "too_old" || verdict.fault === "too_new") {
    return judge(body, Infinity).ok
      ? "Its signature is valid, but its timestamp is not. Use --at to verify a capture as of its own time."
      : "Its signature does not hold either.";
  }
  if (verdict.fault !== "signature_mismatch") return null;
  const holds = (text: string) => judge(Buffer.from(text), Infinity).ok;
  const decoded = decodeUtf8(body);
  if (!("text" in decoded)) return `The body file ${decoded.problem}. Save the body byte for byte.`;
  if (holds(Buffer.from(body).toString().replace(/\r?\n$/, ""))) {
    return "It holds without the last newline of the body file, which whatever saved it may have added.";
  }
  const plain = decoded.text.replace(/\r\n?/g, "\n");
  return holds(plain) || holds(plain.replace(/\n$/, ""))
    ? "It holds for the body as plain UTF-8. Whatever saved the file added a byte order mark or CRLF."
    : null;
}
