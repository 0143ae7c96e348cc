/** `PM_SMTP_URL` and `PM_SMTP_FROM`. */
import assert from "node:assert/strict";
import { inspect } from "node:util";
import { parseConfig } from "../../support/settings.ts";

Deno.test("PM_SMTP_URL takes logins as providers show them, or percent-encoded", () => {
  const table: [login: string, user: string, pass: string][] = [
    ["AKIAEXAMPLE:BM/x+9z/k=", "AKIAEXAMPLE", "BM/x+9z/k="],
    ["apikey:SG.a-b_c.d", "apikey", "SG.a-b_c.d"],
    ["me@example.com:p@ss:w#r?d 100%", "me@example.com", "p@ss:w#r?d 100%"],
    ["me%40example.com:a%2Fb%2541", "me@example.com", "a/b%41"],
  ];
  for (const [login, user, pass] of table) {
    const config = parseConfig({ PM_SMTP_URL: `"smtp://${login}@SMTP.example.com/"\r` }),
      { server } = config.smtp!;
    assert.deepEqual([server.host, server.port, server.tls, server.login()], [
      "smtp.example.com",
      587,
      "required",
      { user, pass },
    ]);
    assert.ok(!inspect(config, { depth: 9 }).includes(pass));
  }
});

Deno.test("the sender is PM_SMTP_FROM, else the login, else at the console's host", () => {
  const from = (login: string, PM_SMTP_FROM = "") =>
    parseConfig({
      PM_SMTP_URL: `smtps://${login}:x@example.com`,
      PM_SMTP_FROM,
      PM_API_HOST: "api.example.com",
    }).smtp!.from;
  assert.deepEqual(from("apikey", '"Acme, Inc." <a@example.com>'), {
    name: "Acme, Inc.",
    address: "a@example.com",
  });
  assert.equal(from("me@example.com").address, "me@example.com");
  assert.equal(from("apikey").address, "webhooks@api.example.com");
});

Deno.test("bad SMTP settings stop the start, and no message has the password", () => {
  const url = "smtp://me:hunter2@example.com";
  const table: [Record<string, string>, RegExp][] = [
    [{ PM_SMTP_URL: "me:hunter2@example.com:587" }, /must be a URL such as/],
    [{ PM_SMTP_URL: "smtp://hunter2@example.com" }, /both a user and a password/],
    [{ PM_SMTP_URL: `${url}:465` }, /must begin with smtps:/],
    [{ PM_SMTP_URL: `${url}:99999` }, /port from 1/],
    [{ PM_SMTP_URL: `${url}?hunter2=1` }, /unknown option/],
    [{ PM_SMTP_URL: `${url}?tls=no` }, /required, optional, off/],
    [{ PM_SMTP_URL: url, PM_SMTP_FROM: "Acme" }, /PM_SMTP_FROM must be one address/],
    [{ PM_SMTP_URL: url, PM_ENV: "production" }, /needs PM_PUBLIC_URL/],
  ];
  for (const [env, words] of table) {
    assert.throws(
      () => parseConfig(env),
      ({ message }: Error) => words.test(message) && !/hunter2/.test(message),
    );
  }
});
