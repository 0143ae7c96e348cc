/** A sample of each endpoint setting, for the tests that go through all of them. */
import assert from "node:assert/strict";
import { plainSettings } from "../../../actors/accounts/endpoints/settings/all.ts";
import { issue } from "../../lib/http/mutual_tls/certificates.ts";

const CANARY = "canary-canary-canary-canary-cana";
const client = issue("client");
/** What must never be shown. */
export const SECRET_TEXTS = [CANARY, btoa(CANARY), client.key.split("\n")[2]!];

/** A value other than the default, and for a plain setting its text. A boolean needs no entry. */
const SAMPLES: Record<string, [value: unknown, text?: string]> = {
  url: ["https://hooks.example.com/other"],
  destination: [{
    kind: "sqs",
    queue_url: "https://hooks.example.com/1/b",
    access_key_id: "a",
    secret_access_key: CANARY,
  }],
  events: [["message.received"]],
  integration: ["slack"],
  transformation: [{ ready: "slack" }],
  secret: [`whsec_${btoa(CANARY)}`],
  external_id: ["billing"],
  metadata: [{ plan: "pro" }],
  svix_id: ["ep_1"],
  svix_version: [2, 3],
  channels: [["eu", "us"], "eu, us"],
  filter: [{ amount: 1 }],
  description: ["Orders", "Orders"],
  max_per_second: [0.5, "0.5"],
  ordering: ["owner", "owner"],
  on_dead: ["stop", "stop"],
  retry_schedule: [[30, 300], "30s, 5m"],
  timeout_seconds: [5, "5"],
  success_statuses: [[302, 409], "302, 409"],
  body: ["data", "data"],
  payload_version: ["old"],
  source: ["stripe"],
  enabled: [false],
  paused: [true],
  headers: [{ "X-Key": CANARY }],
  signature_versions: [["v1", "v1a"]],
  legacy_signature: [{ header: "X-Signature", value: "{hex}", secret: CANARY }],
  auth: [{ type: "bearer", token: CANARY }],
  tls: [{ client_certificate: client.cert, client_key: client.key }],
};

export function sampleOf(name: string, setting: { default?: unknown }): [value: unknown, text?: string] {
  if (typeof setting.default === "boolean") return [!setting.default, setting.default ? "off" : "on"];
  assert.ok(name in SAMPLES, `${name} needs a sample`);
  return SAMPLES[name]!;
}

export const PLAIN_SAMPLES = Object.fromEntries(
  Object.entries(plainSettings()).map(([name, setting]) => [name, sampleOf(name, setting)[0]]),
);
