/** A refused login reads `NAME_FILE` again. `tests/lib/store/outages/` has PostgreSQL and KV, and `tests/lib/oidc/` the client secret. */
import assert from "node:assert/strict";
import { once } from "node:events";
import net from "node:net";
import { inspect } from "node:util";
import { openTunnel } from "../../../lib/http/proxy/tunnel.ts";
import { makeLog } from "../../../lib/runtime/log.ts";
import { realTimers } from "../../../lib/runtime/ports.ts";
import { smtpMailer } from "../../../runtimes/shared/smtp/mailer.ts";
import { startSmtp } from "../../actors/alerts/smtp_server.ts";
import { secretFile } from "../../support/secret_file.ts";
import { parseConfig } from "../../support/settings.ts";
import { within } from "../../support/within.ts";

const OLD = "postgres://app:sesame-1@db.example.com/hooks?sslmode=verify-full",
  NEW = OLD.replace("app:sesame-1", "next:sesame-2");

Deno.test("login files: a new login is read however the file was saved", () => {
  for (
    const content of [
      `${NEW}\n`,
      `\uFEFF${NEW}\r\n\r\n`,
      ` "${NEW}"`,
    ]
  ) {
    using file = secretFile(OLD);
    const { logins } = parseConfig({ PM_STORE_FILE: file.path }), store = logins!.store!;
    file.write(content);
    assert.deepEqual([store.reload(OLD), store.current], [true, NEW]);
    assert.ok(store.reload(OLD), "another connection was refused the old login meanwhile");
    assert.doesNotMatch(inspect(logins) + JSON.stringify(logins), /sesame/);
  }
});

Deno.test("login files: any other change keeps the login, and is reported once", () => {
  using file = secretFile(OLD);
  const { store, files } = parseConfig({ PM_STORE_FILE: file.path }).logins!, lines: string[] = [];
  files.log = makeLog("info", () => 0, (line) => lines.push(line));
  const cases: [content: string, says: RegExp][] = [
    [OLD, /still has the refused login/],
    ["", /is empty/],
    [NEW.replace("hooks", "staging"), /another server, database or options/],
    [NEW.slice(0, -2), /half written/],
    [`PM_STORE=${NEW}`, /has a line NAME=value/],
  ];
  for (const [content, says] of cases) {
    file.write(content);
    assert.ok(!store!.reload(OLD) && !store!.reload(OLD));
    assert.match(store!.problem!, says);
    assert.match(
      lines.splice(0).join("\n"),
      /^.*"login_reload_failed","variable":"PM_STORE_FILE","reason":"\w+"}$/,
    );
  }
  for (let length = 0; length < NEW.length; length++) {
    file.write(NEW.slice(0, length));
    assert.ok(!store!.reload(OLD), NEW.slice(0, length));
  }
});

Deno.test("login files: each outbox takes the login of its own database", () => {
  const other = OLD.replace("hooks", "shop");
  using file = secretFile(`${OLD}\n${other}`);
  const [first, second] = parseConfig({ PM_OUTBOX_FILE: file.path }).logins!.outboxes;
  file.write(`${other}\r\n${NEW}\r\n`);
  assert.deepEqual([first!.reload(OLD), first!.current, second!.reload(other)], [true, NEW, false]);
});

Deno.test("login files: an SMTP session is repeated with the new password", async () => {
  await using smtp = await startSmtp();
  using file = secretFile(smtp.url.replace("@127.0.0.1", "-old@127.0.0.1"));
  const mailer = smtpMailer(parseConfig({ PM_SMTP_URL_FILE: file.path }).smtp!, realTimers);
  const verify = (): Promise<string | undefined> =>
    within("the session ends", mailer.verify("ops@example.com")).then((fault) => fault?.reason);
  assert.equal(await verify(), "auth");
  file.write(smtp.url);
  assert.deepEqual([await verify(), await verify(), smtp.logins], [undefined, undefined, 4]);
});

Deno.test("login files: the egress proxy gets the new password with the next tunnel", async () => {
  await using server = net.createServer((socket) =>
    socket.once("data", (head) => socket.end(`HTTP/1.1 ${head.includes(btoa("me:new")) ? 200 : 401}\r\n\r\n`))
  );
  await within("it listens", once(server.listen(0, "127.0.0.1"), "listening"));
  const { port } = server.address() as net.AddressInfo;
  using file = secretFile(`http://me:old@127.0.0.1:${port}`);
  const { proxy } = parseConfig({ PM_EGRESS_PROXY_FILE: file.path }).egress;
  const connect = async (): Promise<void> => {
    using socket = await Deno.connect({ hostname: "127.0.0.1", port });
    await within("the proxy responds", openTunnel(socket, proxy!, "127.0.0.1", port));
  };
  file.write(`http://me:new@127.0.0.1:${port}`);
  await assert.rejects(connect(), { code: "proxy_login_refused" });
  await connect();
});
