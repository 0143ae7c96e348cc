/** The mailer against a real SMTP server: TLS, login, replies and aborts. */
import assert from "node:assert/strict";
import type { Readable } from "node:stream";
import { test } from "node:test";
import { checkServer } from "../../../actors/doctor/email/check.ts";
import type { Email } from "../../../lib/runtime/mailer.ts";
import { realTimers, type Timers } from "../../../lib/runtime/ports.ts";
import { smtpOf, smtpUrl } from "../../../lib/settings/smtp.ts";
import { smtpMailer } from "../../../runtimes/shared/smtp/mailer.ts";
import { within } from "../../support/within.ts";
import { PASSWORD, startSmtp, USER } from "./smtp_server.ts";

const EMAIL: Email = {
  from: { name: 'Nörth "wind"\r\nBcc: eve@example.org', address: "alerts@example.com" },
  to: "ops@example.com",
  replyTo: null,
  subject: "Größe\r\nBcc: eve@example.org",
  text: "one\n.\ntwo",
  html: '<img src="cid:logo">',
  messageId: "<1@example.com>",
  date: 0,
  unsubscribeUrl: `https://example.com/?token=${"a".repeat(100)}`,
  logo: { contentType: "image/png", base64: "AAAA" },
};

/** What is to happen without delay wins against the server's reply. */
const timers: Timers = {
  ...realTimers,
  after(ms, run) {
    if (ms === 0) queueMicrotask(run);
    return realTimers.after(ms, run);
  },
};

const send = (url: string, signal = new AbortController().signal) =>
  within("the session ends", smtpMailer(smtpOf(smtpUrl.parse(url))!, timers).send(EMAIL, signal));

function check(url: string): ReturnType<typeof checkServer> {
  const smtp = smtpOf(smtpUrl.parse(url))!;
  return within("the check ends", checkServer(smtp, smtpMailer(smtp, timers)));
}

const refusal = (responseCode: number, text: string): Error =>
  Object.assign(new Error(text), { responseCode });
/** A handler of the server that refuses its command. */
const refusing = (status: number, text: string) => (_: unknown, __: unknown, done: (error: Error) => void) =>
  done(refusal(status, text));

for (const secure of [false, true]) {
  test(`an e-mail arrives whole over ${secure ? "TLS" : "STARTTLS"}, with a pasted password`, async () => {
    await using smtp = await startSmtp({ secure });
    assert.equal(await send(smtp.url), null);
    const email = smtp.received[0]!,
      header = (name: string) => email.headers.find(({ key }) => key === name)?.value;
    assert.deepEqual(
      [email.secure, email.messageId, email.text?.trim(), email.attachments[0]?.contentId, header("bcc")],
      [true, EMAIL.messageId, EMAIL.text, "<logo>", undefined],
    );
    assert.equal(header("list-unsubscribe"), `<${EMAIL.unsubscribeUrl}>`);
    assert.equal(header("list-unsubscribe-post"), "List-Unsubscribe=One-Click");
  });

  test(`an intermediate authority is enough over ${secure ? "TLS" : "STARTTLS"}`, async () => {
    await using smtp = await startSmtp({ secure, hasRoot: true });
    await using other = await startSmtp({ hasRoot: true });
    assert.equal(await send(smtp.url), null);
    assert.equal((await send(smtp.url.replace(smtp.caFile, other.caFile)))?.reason, "tls");
  });

  test(`no login goes to an untrusted certificate over ${secure ? "TLS" : "STARTTLS"}`, async () => {
    await using smtp = await startSmtp({ secure });
    await using old = await startSmtp({ secure, isVersion1: true });
    for (
      const url of [smtp.url.replace(/\?ca=.*/, ""), smtp.url.replace("@127.0.0.1", "@localhost"), old.url]
    ) {
      assert.equal((await send(url))?.reason, "tls");
    }
    assert.equal(smtp.logins + old.logins, 0);
  });
}

test("a password goes in clear text only when the URL asks for it", async () => {
  await using smtp = await startSmtp({ disabledCommands: ["STARTTLS"], authOptional: true });
  assert.deepEqual([(await send(smtp.url))?.reason, smtp.logins], ["no_starttls", 0]);
  assert.deepEqual([await send(`smtp://127.0.0.1:${smtp.port}`), smtp.logins], [null, 0]);
  assert.deepEqual([await send(`${smtp.url}&tls=off`), smtp.logins], [null, 1]);
});

test("the doctor says that smtps:// leads to a port without TLS", async () => {
  await using server = await startSmtp();
  const finding = await check(server.url.replace("smtp:", "smtps:"));
  assert.match(`${finding.found} ${finding.mend}`, /does not speak TLS Use smtp:\/\/ /);
  assert.equal(server.logins, 0);
});

for (
  const [handlers, reason, words] of [
    [{ onRcptTo: refusing(554, "5.7.1 no relaying for you") }, "relay", /refuses to relay \(554\)/],
    [{ onMailFrom: refusing(530, "5.7.0 who are you") }, "auth", /or needs one \(530\)/],
    [{ onMailFrom: refusing(553, "not yours") }, "sender", /PM_SMTP_FROM/],
    [
      { onAuth: refusing(550, "5.7.30 Basic authentication is not supported") },
      "passwords_off",
      /relay connector/,
    ],
  ] as const
) {
  test(`the refusal "${reason}" is not final, and fails the doctor's check`, async () => {
    await using smtp = await startSmtp(handlers);
    assert.equal((await send(smtp.url))?.reason, reason);
    const { status, found, mend } = await check(smtp.url);
    assert.equal(status, "failed");
    assert.match(`${found} ${mend}`, words);
  });
}

test("a sender that is refused after the message is not final", async () => {
  await using smtp = await startSmtp({
    onData: (stream: Readable, _: unknown, done: (error: Error) => void) =>
      stream.resume().on("end", () => done(refusal(554, "Email address is not verified"))),
  });
  assert.deepEqual(await send(smtp.url), { reason: "sender", status: 554 });
});

test("the doctor sends no message, needs no mailbox, and warns of a server for its own domain alone", async () => {
  let messages = 0;
  await using smtp = await startSmtp({ onData: () => messages++ });
  for (
    const [outside, own, status] of [
      [250, 250, "ok"],
      [550, 550, "ok"],
      [450, 250, "ok"],
      [450, 450, "warning"],
      [554, 250, "warning"],
    ] as const
  ) {
    smtp.recipient = (address) => address.endsWith("@example.net") ? outside : own;
    assert.equal((await check(smtp.url)).status, status, `${outside}, ${own}`);
  }
  assert.equal(messages, 0);
});

test("only a 5xx for the recipient is final", async () => {
  await using smtp = await startSmtp();
  for (const [status, reason] of [[451, "deferred"], [550, "rejected"]] as const) {
    smtp.recipient = () => status;
    assert.deepEqual(await send(smtp.url), { reason, status });
  }
  assert.deepEqual(await send(smtp.url.replace(PASSWORD, "wrong")), { reason: "auth", status: 535 });
  assert.deepEqual(await send(smtp.url.replace(`${USER}:${PASSWORD}@`, "")), { reason: "auth", status: 530 });
  assert.deepEqual(await send(`${smtp.url}.missing`), { reason: "ca_file" });
});

test("an abort ends a session that hangs, but waits for the reply to a message that is sent", async () => {
  await using smtp = await startSmtp();
  const early = new AbortController(), late = new AbortController();
  smtp.recipient = () => (early.abort(), new Promise(() => {}));
  assert.deepEqual(await send(smtp.url, early.signal), { reason: "aborted" });
  smtp.recipient = () => 250;
  smtp.beforeReply = () => late.abort();
  assert.equal(await send(smtp.url, late.signal), null);
});
