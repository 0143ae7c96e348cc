/** Which alerts an incident causes, what they say, and what SMTP faults, crashes and stops change about that. */
import assert from "node:assert/strict";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../lib/limits.ts";
import type { DialResult } from "../../../lib/runtime/ports.ts";
import { ALERT_EXPIRY_MS } from "../../../lib/store/ends.ts";
import { ALERT_LEASE_MS } from "../../../lib/store/rows/alerts.ts";
import { dump, mentioning } from "../accounts/deletion/support.ts";
import { HOOK, OPS, type Scene, scene } from "./support.ts";

const responding = (status: number, body: string): DialResult => ({
  kind: "response",
  status,
  retryAfter: null,
  headers: {},
  body: new TextEncoder().encode(body),
});
const rowsOf = async (s: Scene, ...families: string[]) => mentioning(await dump(s.w), families);

Deno.test(
  "an incident is one e-mail of each kind per address, with two instances",
  scene(async (s) => {
    const second = await s.w.isolate({ email: s.mail.deps });
    await s.subscribe();
    await s.add(OPS, s.ofTenant);
    await s.subscribe("it@example.com", s.ofTenant);
    s.mail.reply = async () => {
      second.system.alerts!.wake();
      await s.w.later(ALERT_LEASE_MS + 5 * SECOND_MS, 0);
      return null;
    };
    await s.fail();
    await s.w.advance(MINUTE_MS);
    s.mail.reply = () => null;
    await s.site.ok("PATCH", `/v1/webhooks/${s.endpoint.id}`, { enabled: true }); // resets its count of failures
    await s.w.jump(HOUR_MS);
    await s.fail();
    await s.recover();
    await s.fail(410);
    for (const to of [OPS, "it@example.com"]) {
      assert.deepEqual(s.mail.alerts(to), ["failing", "recovered", "disabled"]);
    }
    assert.equal(s.mail.tried.length, s.mail.accepted.length);
    assert.deepEqual(await rowsOf(s, "alert_queue", "alert_notice"), []);
  }),
);

Deno.test(
  "a single event that runs out of retries is an incident, and one bad event among good ones is none",
  scene(async (s) => {
    await s.subscribe();
    await s.site.ok("PATCH", `/v1/webhooks/${s.endpoint.id}`, { retry_schedule: [10] });
    const emit = async (status: number): Promise<void> => {
      s.w.net.at(HOOK, status);
      await s.w.append(s.tenant);
      await s.w.advance(2 * SECOND_MS);
    };
    await emit(500);
    await emit(204);
    s.w.net.at(HOOK, 500);
    await s.w.advance(20 * SECOND_MS);
    assert.deepEqual([s.w.net.received.length, s.mail.alerts()], [3, []]);
    await emit(204);
    await s.w.jump(HOUR_MS);
    await emit(500);
    await s.w.advance(20 * SECOND_MS);
    assert.match(s.mail.last.text, /no retries left/);
    await emit(204);
    await emit(204);
    assert.deepEqual(s.mail.alerts(), ["failing", "recovered"]);
    assert.deepEqual(await rowsOf(s, "alerted_since", "endpoint.recovered"), []);
  }),
);

Deno.test(
  "a chat endpoint that is gone is not said to have responded with 410",
  scene(async (s) => {
    await s.subscribe(OPS, s.ofTenant);
    const url = "https://hooks.slack.com/services/T0/B0/x";
    await s.site.ok("POST", `/v1/tenants/${s.tenant.id}/webhooks`, {
      url,
      events: ["*"],
      integration: "slack",
    });
    s.w.net.at(url, responding(404, "no_service"));
    await s.recover();
    assert.match(s.mail.last.text, /no longer exists[^]*HTTP 404/);
  }),
);

Deno.test(
  "an endpoint without recipients stores nothing for alerts",
  scene(async (s) => {
    await s.fail();
    await s.recover();
    await s.fail();
    assert.deepEqual(await rowsOf(s, "alert"), []);
  }),
);

Deno.test(
  "an alert has the partner's branding and the response, escaped and without secrets",
  scene(async (s) => {
    const { secret } = await s.site.key({ level: "partner", partner_id: s.tenant.partner_id! });
    const back_url = "https://app.example.com/webhooks",
      logo = `data:image/png;base64,${btoa("\x89PNG\r\n\x1a\n")}`;
    await s.site.ok("PUT", "/v1/branding", { name: "Platform" });
    await s.site.ok("PUT", "/v1/branding", {
      name: "Northwind",
      logo,
      color: "#0f766e",
      back_url,
      support: "help@example.com",
    }, secret);
    await s.subscribe();
    await s.fail(responding(502, `<script>x</script> at ${HOOK}, key s3cr3t%2Fvalue ${"é".repeat(900)}`));
    const { html, text, from, replyTo, logo: attached } = s.mail.last;
    assert.deepEqual([from.name, replyTo, attached?.contentType], [
      "Northwind",
      "help@example.com",
      "image/png",
    ]);
    for (const part of ["HTTP 502", "&lt;script&gt;x", "#0f766e", `href="${back_url}"`, "cid:logo"]) {
      assert.ok(html.includes(part), part);
    }
    assert.match(text, /^> <script>x.*é …$/m);
    assert.doesNotMatch(html + text, /s3cr3t|T0KEN|é{250}/);
  }),
);

Deno.test(
  "an alert quotes no response where the tenant keeps none, also if it was queued before",
  scene(async (s) => {
    await s.subscribe();
    s.mail.reply = () => ({ reason: "connect" });
    await s.fail(responding(500, "private words"));
    assert.match(s.mail.tried.at(-1)!.text, /private words/);
    await s.site.ok("PATCH", `/v1/tenants/${s.tenant.id}`, { policy: { keep_answers: false } });
    s.mail.reply = () => null;
    await s.w.advance(10 * SECOND_MS);
    assert.match(s.mail.last.text, /HTTP 500/);
    assert.doesNotMatch(s.mail.last.text + s.mail.last.html, /private words/);
  }),
);

Deno.test(
  "a greylisted or rejected address holds up no other, and recovered follows only failing",
  scene(async (s) => {
    const addresses = ["grey@example.com", "gone@example.com", OPS];
    for (const address of addresses) await s.subscribe(address);
    s.mail.reply = ({ to, subject }) =>
      to === OPS || !subject.includes("failing")
        ? null
        : { reason: to.startsWith("grey") ? "deferred" : "rejected" };
    await s.fail();
    await s.recover();
    const alerts = () => addresses.map((to) => s.mail.alerts(to).join());
    assert.deepEqual(alerts(), ["", "", "failing,recovered"]);
    s.mail.reply = () => null;
    await s.w.advance(10 * SECOND_MS);
    assert.deepEqual(alerts(), ["failing,recovered", "", "failing,recovered"]);
    const tries = s.mail.tried.filter(({ to, subject }) =>
      to === addresses[0] && subject.includes("failing")
    );
    assert.deepEqual([tries.length, new Set(tries.map(({ messageId }) => messageId)).size], [2, 1]);
    const { data } = await s.site.ok("GET", s.ofEndpoint);
    assert.deepEqual(data.map(({ failed_at }: { failed_at: unknown }) => failed_at !== null), [
      false,
      true,
      false,
    ]);
  }),
);

Deno.test(
  "a waiting e-mail is dropped when its address unsubscribes, and when it expires",
  scene(async (s) => {
    await s.subscribe("it@example.com");
    await s.subscribe();
    s.mail.reply = () => ({ reason: "connect" });
    await s.fail();
    await s.open("POST", s.mail.last.unsubscribeUrl);
    s.mail.reply = ({ to }) => to === OPS ? null : { reason: "connect" };
    await s.w.advance(10 * SECOND_MS);
    await s.w.jump(ALERT_EXPIRY_MS);
    assert.deepEqual([s.mail.alerts(), await rowsOf(s, "alert_queue")], [[], []]);
  }),
);

Deno.test(
  "a dead server gets a few tries however many e-mails wait, and all are sent once it is back",
  scene(async (s) => {
    for (let i = 0; i < 10; i++) await s.subscribe(`n${i}@example.com`, s.ofTenant);
    s.mail.reply = () => ({ reason: "auth", status: 535 });
    for (let i = 0; i < 6; i++) {
      const { id } = await s.w.endpoint(s.tenant, `https://example.com/${i}`);
      await s.site.ok("PATCH", `/v1/webhooks/${id}`, { enabled: false });
    }
    await s.w.advance(25 * SECOND_MS);
    const tries = s.mail.tried.length - s.mail.accepted.length;
    assert.ok(tries < 30, `${tries} tries`);
    s.mail.reply = () => null;
    await s.w.advance(30 * SECOND_MS);
    for (let i = 0; i < 10; i++) assert.equal(s.mail.alerts(`n${i}@example.com`).length, 6);
  }),
);

Deno.test(
  "a flapping endpoint is damped, and an outage that lasts is still told",
  scene(async (s) => {
    await s.subscribe();
    for (let i = 0; i < 5; i++) {
      await s.fail();
      await s.recover();
      await s.w.jump(11 * MINUTE_MS);
    }
    await s.fail();
    const twice = ["failing", "recovered", "failing", "recovered"];
    assert.deepEqual(s.mail.alerts(), twice);
    await s.w.jump(20 * MINUTE_MS);
    await s.recover();
    assert.deepEqual(s.mail.alerts(), [...twice, "failing", "recovered"]);
  }),
);

for (const [cause, retry_schedule] of [["failures in a row", [86_400]], ["a dead delivery", []]] as const) {
  for (const first of ["recovered", "disabled", "unheard"] as const) {
    Deno.test(
      `an incident of ${cause} is reported four minutes after one that ended ${first}`,
      scene(async (s) => {
        const patch = (body: object) => s.site.ok("PATCH", `/v1/webhooks/${s.endpoint.id}`, body);
        const fail = () => s.fail(502, retry_schedule.length === 0 ? 1 : undefined);
        await patch({ retry_schedule, catch_up: false });
        if (first !== "unheard") await s.subscribe();
        await fail();
        if (first === "disabled") await patch({ enabled: false });
        else await s.recover();
        await s.w.advance(2 * SECOND_MS);
        await s.w.jump(4 * MINUTE_MS);
        if (first === "disabled") await patch({ enabled: true });
        if (first === "unheard") await s.subscribe();
        const expected = first === "unheard" ? ["failing"] : ["failing", first, "failing"];
        await fail();
        await s.w.advance(2 * SECOND_MS);
        assert.deepEqual(s.mail.alerts(), expected);
        await s.w.jump(2 * HOUR_MS); // the events' rate limits end, which repeats no e-mail
        await s.fail();
        await s.recover();
        assert.deepEqual(s.mail.alerts(), [...expected, "recovered"]);
      }),
    );
  }
}

Deno.test(
  "disabling an endpoint by hand sends one alert",
  scene(async (s) => {
    await s.subscribe();
    for (let i = 0; i < 2; i++) await s.site.ok("PATCH", `/v1/webhooks/${s.endpoint.id}`, { enabled: false });
    await s.w.advance(2 * SECOND_MS);
    assert.deepEqual(s.mail.alerts(), ["disabled"]);
  }),
);

for (const family of ["alert_notice", "alert_history", "alert_queue"]) {
  Deno.test(
    `an alert is sent once after a crash at the first commit with ${family}`,
    scene(async (s) => {
      await s.subscribe();
      const { first } = s.w;
      first.kv.afterCommit = (_, keys) => {
        const families = keys.map(([name]) => name);
        if (
          families.includes(family) && (family !== "alert_queue" || !families.includes("alert_notice"))
        ) first.crash();
      };
      await s.fail();
      assert.deepEqual([first.crashed, s.mail.alerts()], [true, []]);
      (await s.w.isolate({ email: s.mail.deps })).system.alerts!.wake();
      await s.w.advance(ALERT_LEASE_MS + SECOND_MS);
      assert.deepEqual(s.mail.alerts(), ["failing"]);
    }),
  );
}

Deno.test(
  "an accepted e-mail is not repeated when the store is away as it is recorded",
  scene(async (s) => {
    await s.subscribe();
    s.w.expected.add("alerts");
    s.mail.reply = () => {
      s.w.first.kv.beforeRead = ([family]) => {
        if (family === "alert_queue") throw new Error("away");
      };
      return null;
    };
    await s.fail();
    s.w.first.kv.beforeRead = null;
    await s.w.advance(SECOND_MS);
    assert.deepEqual([s.mail.alerts(), await rowsOf(s, "alert_queue")], [["failing"], []]);
  }),
);

Deno.test(
  "a server that hangs delays no delivery and no stop, and the next instance sends at once",
  scene(async (s) => {
    await s.subscribe();
    s.mail.reply = (_, signal) =>
      new Promise<{ reason: "aborted" }>((resolve) => signal.onabort = () => resolve({ reason: "aborted" }));
    await s.fail();
    const before = s.w.net.received.length;
    await s.recover();
    assert.ok(s.w.net.received.length > before);
    await s.w.done(s.w.first.system.stop(0));
    s.mail.reply = () => null;
    (await s.w.isolate({ email: s.mail.deps })).system.alerts!.wake();
    await s.w.settle();
    assert.deepEqual(s.mail.alerts(), ["failing", "recovered"]);
  }),
);
