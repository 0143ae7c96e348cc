/** The commands for types, tenants, endpoints and events. */
import { Webhook } from "standardwebhooks";
import { eventually } from "../../../../support/within.ts";
import { SECRET } from "../run/receiver.ts";
import type { Session } from "../run/session.ts";

const ENDPOINT = /whk_\w+/, EVENT = /evt_\w+/;
const INVALID = { kind: "invalid" } as const, CHECK = { kind: "check" } as const;

export async function dailyCommands(s: Session): Promise<void> {
  const service = await s.serve();
  for (const scene of [types, tenants, deliveries, lists, failures, erasure, mistakes]) {
    s.scene = scene.name;
    await scene(s);
  }
  await service.end("SIGTERM", /"event":"(started|stopped|webhook_attempt)"/);
}

async function types(s: Session): Promise<void> {
  const schema = { type: "object", properties: { total: { type: "number" } } };
  s.write("types.json", { "order.paid": { description: "Paid.", schema }, "order.old": { schema } });
  s.write("stricter.json", { "order.old": { schema: { ...schema, required: ["total"] } } });
  await s.run("types push types.json");
  await s.run("types push stricter.json --check", CHECK);
  await s.run("types push stricter.json --yes");
  await s.run("types push types.json", CHECK);
  await s.run("types archive order.old");
  await s.run("types list --archived", { grows: true });
  await s.run("types restore order.old");
  await s.run("types generate --lang ts", { stdout: "unread" });
  await s.run("types delete order.old --yes");
}

async function tenants(s: Session): Promise<void> {
  await s.run('tenants create acme --name "Acme Retail"', { saves: { ACME: /ten_\w+/ } });
  await s.run("tenants list");
  await s.run("portal acme --mode read", { varies: /token=[\w-]+/ });
  await s.run("status", CHECK);
}

async function deliveries(s: Session): Promise<void> {
  await s.run(
    "endpoints create --tenant acme --url $RECEIVER/orders --events order.paid --secret $SECRET " +
      "--external-id orders --header 'X-Team: billing' --description Orders",
    { saves: { ORDERS: ENDPOINT } },
  );
  await s.run("endpoints list --tenant acme");
  await s.run(`send acme order.paid '{"total":42.50}' --owner order-1 --id paid-1`, {
    saves: { PAID: EVENT },
  });
  await s.attempts("$ORDERS", 1);
  await s.run("endpoints update orders --tenant acme --body data --svix-headers on --bearer-token abc");
  await s.run("send acme order.paid -", { input: '{"total":7,"name":"Zoë"}\n' });
  await s.attempts("$ORDERS", 2);
  await s.requests("/orders", 2);
  await s.run("endpoints show $ORDERS");
  await s.run("events trace $PAID");
  await s.run("events show $PAID");
}

async function lists(s: Session): Promise<void> {
  await s.run("events list --tenant acme --type order.paid");
  await s.run("events search order-1 --tenant acme");
  await s.run("events tail --tenant acme --type order.paid --since 1h --count 1");
  await s.run("endpoints deliveries $ORDERS");
  await s.run("audit list --tenant acme");
  await s.run("endpoints replay $ORDERS --event $PAID");
  await s.attempts("$ORDERS", 3);
  await s.run("endpoints test $ORDERS");
  await s.run("endpoints verify $ORDERS");
  await s.api("PATCH", "/v1/tenants/acme", { policy: { readable_secrets: true } });
  await s.run("endpoints secret $ORDERS");
  await s.run("endpoints rotate $ORDERS --overlap-hours 1");

  const body = '{"type":"order.paid"}', at = new Date("2027-01-01T00:00:00Z");
  const signature = new Webhook(SECRET).sign("evt_1", at, body);
  s.write("body.json", body);
  s.write(
    "headers.txt",
    `webhook-id: evt_1\nwebhook-timestamp: ${+at / 1000}\nwebhook-signature: ${signature}\n`,
  );
  const verify = "verify --secret $SECRET --headers headers.txt";
  await s.run(`${verify} --body body.json --at 2027-01-01T00:00:00Z`);
  await s.run(`${verify} --body types.json --at 2027-01-01T00:00:00Z`, CHECK);
}

async function failures(s: Session): Promise<void> {
  await s.api("PUT", "/v1/tenants/down", { name: "Down" });
  await s.run(
    "endpoints create --tenant down --url $RECEIVER/500 --events order.paid --ordered --retry-schedule 2h",
    {
      saves: { DOWN: ENDPOINT },
    },
  );
  const event = { tenant: "down", type: "order.paid", owner: "order-2", data: { total: 1 } };
  s.set({ FAILED: (await s.api("POST", "/v1/events", event)).event.id });
  await s.attempts("$DOWN", 1);
  await s.run("endpoints failures --tenant down", { stdout: "csv", varies: /(?<=,)\d+(?=,"\d{4}-)/ });
  // On a busy machine, the count of all endpoints is kept for seconds.
  await eventually("the failed event is counted", async () => {
    const { data } = await s.api("GET", "/v1/webhooks?include_tenants=true&failing=true");
    return data.some(({ backlog }) => backlog.in_backoff > 0);
  });
  await s.run("endpoints list --failing");
  await s.run("resend --endpoint $DOWN --dry-run");
  await s.run("cancel $FAILED --dry-run");
  await s.run("endpoints retry $DOWN");
  await s.attempts("$DOWN", 2);
  await s.run("endpoints skip $DOWN $FAILED");
  await s.run("endpoints test $DOWN", CHECK);
  await s.run("endpoints delete $DOWN", { ...CHECK, input: "n\n" });
  await s.run("endpoints delete $DOWN --yes");
}

async function erasure(s: Session): Promise<void> {
  await s.run("events erase $FAILED --yes");
  await s.run("events erase-owner order-1 --tenant acme --yes", { saves: { ERASURE: /per_\w+/ } });
  const erasure = "/v1/tenants/acme/payload-erasures/$ERASURE";
  await eventually("the erasure", async () => (await s.api("GET", erasure)).status === "completed");
  await s.run("events erasure $ERASURE --tenant acme");
  await s.run("tenants delete acme --yes");
  await s.run("tenants deletion $ACME");
}

async function mistakes(s: Session): Promise<void> {
  await s.run("send down order.unknown '{}'", INVALID);
  await s.run("endpoints show whk_00000000000000000000000000", CHECK);
  await s.run("endpoints list --no-such-option", INVALID);
  await s.run("tenants list", { ...CHECK, env: { PYLOTA_KEY: "" } });
  await s.run("send --help", { stdout: "unread" });
  await s.run("completion bash", { stdout: "unread" });
  await s.run("--version");
}
