/** What the command and the console say after a rotation agrees with the secrets that sign. */
import assert from "node:assert/strict";
import { Webhook } from "standardwebhooks";
import { FIRST_KEY } from "../../e2e/process/support/process.ts";
import { Visitor } from "../../routes/console/support.ts";
import { hosted } from "../../support/hosted.ts";
import { runLine } from "./daily/support.ts";

const secretOf = (letter: string): string => `whsec_${letter.repeat(32)}`;

/** A rotation to `c`, or again to `b`, while `a` and `b` sign. */
const CASES: { to: string; flags: string; form: Record<string, string>; signing: string; says: RegExp }[] = [
  {
    to: "c",
    flags: "",
    form: {},
    signing: "abc",
    says: /(also signs|signs beside it) until .*, and the one before it until/,
  },
  {
    to: "c",
    flags: " --overlap-hours 0",
    form: { overlap_hours: "0" },
    signing: "c",
    says: /^(?!.*(also signs|signs beside it until))/s,
  },
  {
    to: "b",
    flags: "",
    form: {},
    signing: "ab",
    says: /already the current secret.*(also signs|signs beside it) until/,
  },
  {
    to: "b",
    flags: " --overlap-hours 0",
    form: { overlap_hours: "0" },
    signing: "b",
    says: /already the current secret.*no old secret signs/,
  },
];

async function start() {
  const h = await hosted(), origin = `http://127.0.0.1:${h.env.PM_PORT}`;
  async function run(text: string): Promise<string> {
    const { code, out, err } = await runLine({ PYLOTA_URL: origin, PYLOTA_KEY: FIRST_KEY }, text);
    assert.equal(code, 0, err);
    return text.endsWith("--json") ? out : out + err;
  }
  const visitor = new Visitor({ fetch: (request) => fetch(request, { redirect: "manual" }) }, origin);
  await visitor.signIn(FIRST_KEY);
  return Object.assign(h, { run, visitor });
}

Deno.test("rotate: a second rotation says which secrets sign", async () => {
  await using s = await start();
  const id = await s.endpoint("acme");
  const rotate = (to: string, flags: string): Promise<string> =>
    s.run(`endpoints rotate ${id} --secret ${secretOf(to)}${flags}`);
  async function signers(): Promise<string> {
    await s.run(`endpoints test ${id}`);
    const { body, headers } = s.receiver.arrivals.at(-1)!;
    return [..."abc"].filter((letter) => {
      const at = new Date(Number(headers["webhook-timestamp"]) * 1_000);
      return headers["webhook-signature"]!.includes(
        new Webhook(secretOf(letter)).sign(headers["webhook-id"]!, at, body),
      );
    }).join("");
  }
  for (const { to, flags, form, signing, says } of CASES) {
    const inConsole = async (): Promise<string> =>
      (await s.visitor.submit(`/console/endpoints/${id}/rotate-secret`, { ...form, secret: secretOf(to) }))
        .text;
    for (const again of [() => rotate(to, flags), inConsole]) {
      await rotate("a", " --overlap-hours 0");
      assert.match(await rotate("b", ""), /; the old one signs beside it until/);
      const said = await again();
      assert.match(said, says);
      assert.equal(await signers(), signing);
    }
  }
});

Deno.test("rotate: a second rotation of an API key is refused, and names the key that replaced it", async () => {
  await using s = await start();
  const { id } = JSON.parse(await s.run("keys create --api --level platform --json"));
  const second = JSON.parse(await s.run(`keys rotate ${id} --overlap-hours 1 --json`));
  const again = await s.visitor.post(`/console/keys/${id}/rotate`, { overlap_hours: "24" });
  assert.match(again.text, new RegExp(`${second.id} has replaced it already`));
  assert.equal(JSON.parse(await s.run(`keys rotate ${second.id} --json`)).expires_at, null);
});
