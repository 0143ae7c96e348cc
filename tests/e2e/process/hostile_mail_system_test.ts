/** Mails made to be slow, sent to the service as it runs: others are served meanwhile. */
import assert from "node:assert/strict";
import { ATTACKS, hostileMail } from "../../actors/mail/hostile_mails.ts";
import { expecting, makeApi, makeTenant } from "./support/api.ts";
import { FIRST_KEY, makePlace, startService } from "./support/process.ts";

const CALLERS = 32;
const RFC822 = { "content-type": "message/rfc822" };

Deno.test("L1: while 32 callers send the dearest mails, another tenant's large mail is read in its turn", async () => {
  await using place = await makePlace();
  await using service = await startService(place.env);
  const call = makeApi(place.env.PM_PORT!, FIRST_KEY);
  const mailboxOf = async (slug: string) => {
    const tenant = await makeTenant(call, slug);
    const made = { address: `${slug}@x.example`, display_name: slug };
    return (await expecting(201, call("POST", `/v1/tenants/${tenant}/identities`, made))).identity.id;
  };
  const [attacker, other] = [await mailboxOf("attacker"), await mailboxOf("other")];
  const send = (to: string, mail: Uint8Array) => call("POST", `/v1/identities/${to}/messages`, mail, RFC822);

  const dear = hostileMail(ATTACKS["html: entities"]!);
  let answered = 0;
  const attack = Array.from(
    { length: CALLERS },
    () => send(attacker, dear).then(({ status }) => (answered++, status)),
  );
  const large = new TextEncoder().encode(
    `From: a@x.example\r\n\r\n${"An ordinary line.\r\n".repeat(10_000)}`,
  );
  const { message } = await expecting(201, send(other, large));
  assert.equal(message.from.address, "a@x.example");
  assert.ok(answered < CALLERS, "it did not wait for all of the others");
  for (const status of await Promise.all(attack)) assert.ok([201, 429, 503].includes(status), String(status));
  assert.equal((await service.end("SIGTERM")).code, 0, service.output);
});
