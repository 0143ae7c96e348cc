/** The blocks of the guides to customers and security that need their own service, settings or clock. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { SETTLE_MS } from "../../../actors/accounts/deletion/purge.ts";
import { DAY_MS } from "../../../lib/limits.ts";
import { startSmtp } from "../../actors/alerts/smtp_server.ts";
import { MockSvix, TOKEN } from "../../cli/import/mock_svix.ts";
import { expecting } from "../../e2e/process/support/api.ts";
import { FIRST_KEY } from "../../e2e/process/support/process.ts";
import { startReceiver } from "../../e2e/process/support/receiver.ts";
import { hosted } from "../../support/hosted.ts";
import { eventually } from "../../support/within.ts";
import { program, type Ran } from "../support/blocks.ts";
import { pathWithCommand } from "../support/installed.ts";
import { codeWith } from "./support.ts";

type Env = Record<string, string>;
type Shell = (code: string, env?: Env) => Promise<Ran>;

/** A reader's terminal, with the command and the service's URL and key. */
async function shellOf({ env, folder }: { env: Env; folder: string }): Promise<Shell> {
  const PATH = await pathWithCommand(folder);
  const own = { PATH, PYLOTA_URL: `http://127.0.0.1:${env.PM_PORT}`, PYLOTA_KEY: FIRST_KEY };
  return async (code, more) => (await program("sh", ["-euc", code], { env: { ...own, ...more } }))!;
}

async function printed(running: Promise<Ran>, exitCode = 0): Promise<string> {
  const { code, text } = await running;
  assert.equal(code, exitCode, text);
  return text;
}

Deno.test("tenants guide: the script bills every page of a counted range, and refuses an open one", async () => {
  const page = "docs/guides/tenants.md",
    dayAt = (days: number): string => new Date(Date.now() + days * DAY_MS).toISOString().slice(0, 10);
  await using h = await hosted();
  const sh = await shellOf(h), [since, until] = [dayAt(-1), dayAt(2)];
  await Deno.writeTextFile(`${h.folder}/usage.mjs`, await codeWith(page, "counted_until"));
  const command = (await codeWith(page, "node usage.mjs")).replace(
    "2026-10-01 2026-11-01",
    `${since} ${until}`,
  );
  const bill = (): Promise<Ran> => sh(`cd '${h.folder}'\n${command}`);

  const events = Array.from(
    { length: 101 },
    (_, i) => ({ tenant: `customer_${i}`, type: "order.paid", data: {} }),
  );
  await h.call("POST", "/v1/events/batch", { events });
  await h.send("customer_42", 2);
  assert.match(await printed(bill(), 1), /Error: The month is not completely counted/);

  await h.idle();
  await h.stop();
  h.skippedMs = 3 * DAY_MS;
  await h.start();
  await eventually("the days are counted", async () => (await h.get("/v1/usage")).data[0]?.complete);
  const lines = await printed(bill());
  assert.equal(lines.trim().split("\n").length, events.length);
  assert.match(lines, /^ten_\w+,customer_42,3$/m);
});

Deno.test("deletion guide: the command waits until the tenant's data is removed", async () => {
  await using h = await hosted();
  const sh = await shellOf(h);
  await h.endpoint("customer_42");
  await h.arrive(await h.send("customer_42"));
  const deleting = printed(sh(await codeWith("docs/guides/delete-tenants.md", "tenants delete")));
  await eventually(
    "the tenant is gone",
    async () => (await h.call("GET", "/v1/tenants/customer_42")).status === 404,
  );
  // The second pass is due after SETTLE_MS, and another deletion starts it before the next scheduled sweep.
  h.skippedMs = SETTLE_MS;
  await expecting(201, h.call("PUT", "/v1/tenants/other", {}));
  await expecting(202, h.call("DELETE", "/v1/tenants/other"));
  assert.match(await deleting, /is deleted, and its data was removed by/);
});

Deno.test("alerts guide: an added address gets a confirmation", async () => {
  await using smtp = await startSmtp();
  await using h = await hosted({ PM_SMTP_URL: smtp.url, PM_SMTP_FROM: "alerts@example.com" });
  const sh = await shellOf(h);
  await h.endpoint("customer_42");
  const text = await printed(sh(await codeWith("docs/guides/email-alerts.md", "alerts add")));
  assert.match(text, /ops@example\.com +pending/);
  assert.match(await eventually("the e-mail", () => smtp.received[0]?.subject), /^Confirm your address/);
});

Deno.test("import guide: its key imports, and an endpoint is enabled once its hidden header is set", async () => {
  const page = "docs/guides/svix-import.md";
  await using receiver = startReceiver();
  await using svix = new MockSvix();
  await using h = await hosted({ PM_ALLOWED_TARGETS: receiver.target });
  svix.type("order.paid");
  svix.endpoint(svix.app("acme"), { url: receiver.url("/in") }, { headers: { Authorization: "Bearer old" } });
  const sh = await shellOf(h), created = await printed(sh(await codeWith(page, "keys create")));
  const env = { PYLOTA_KEY: /pmk_\w+/.exec(created)![0], PYLOTA_SVIX_TOKEN: TOKEN };
  const run = async (end: string): Promise<Ran> =>
    await sh((await codeWith(page, end)).replace("https://svix.example.com", svix.url), env);

  assert.match(
    await printed(run("--dry-run\n"), 1),
    /Dry run: nothing was changed\. 1 problem is listed above/,
  );
  const [fix] = /pylota-webhooks endpoints update [^)]+/.exec(await printed(run("PYLOTA_SVIX_TOKEN\n"), 1))!;
  await printed(sh(fix, env));
  await printed(run("PYLOTA_SVIX_TOKEN\n"));
  assert.equal((await h.get("/v1/tenants/acme/webhooks")).data[0].enabled, true);
});

Deno.test("security guide: a tenant reaches a listed receiver once its policy allows it", async () => {
  await using receiver = startReceiver();
  const step = async (text: string): Promise<string> =>
    (await codeWith("docs/operate/secure.md", text)).replaceAll("n8n:5678", receiver.target);
  const [name, value] = (await step("PM_INTERNAL_TARGETS=")).trim().split("=");
  await using h = await hosted({ PM_ALLOWED_TARGETS: "", [name!]: value });
  const sh = await shellOf(h);
  await expecting(201, h.call("PUT", "/v1/tenants/customer_42", {}));

  assert.match(await printed(sh(await step("endpoints create")), 1), /must use https/);
  await printed(sh(await step('"internal_targets"')));
  const [ENDPOINT] = /whk_\w+/.exec(await printed(sh(await step("endpoints create"))))!;
  assert.match(await printed(sh(await step("endpoints test"), { ENDPOINT })), /succeeded: status 204/);
});

Deno.test("secrets guide: after a rotation, the new master key alone signs deliveries", async () => {
  const secret = (): string => randomBytes(32).toString("base64"), next = secret();
  await using h = await hosted({ PM_MASTER_KEY: secret(), PM_KEY_PEPPER: secret(), PM_HASH_KEY: secret() });
  const sh = await shellOf(h), command = await codeWith("docs/operate/secrets.md", "rotate-master");
  await h.endpoint("customer_42");
  assert.match(await printed(sh(command, h.env), 1), /PM_MASTER_KEY_NEXT is not set/);

  await h.stop();
  h.env.PM_MASTER_KEY_NEXT = next;
  await h.start();
  assert.match(await printed(sh(command, h.env)), /Done: 1 endpoints, 1 values re-encrypted/);

  await h.stop();
  h.env.PM_MASTER_KEY = next;
  delete h.env.PM_MASTER_KEY_NEXT;
  await h.start();
  await h.arrive(await h.send("customer_42"));
});
