/** Configuration files as people write them. Each is applied, and its endpoint shows how it was read. */
import { eventually } from "../../../../support/within.ts";
import type { Expectation } from "../compare/outcome.ts";
import type { Session } from "../run/session.ts";

const endpoint = (name: string, lines: string): string =>
  `endpoints:\n  ${name}:\n    url: \${PYLOTA_RECEIVER}/${name}\n    events: [order.paid]\n    ${lines}\n`;

const bucket = (name: string, headers: string): string =>
  `endpoints:
  ${name}:
    events: [order.paid]
    headers: ${headers}
    destination:
      kind: s3
      bucket: ${name}
      path_style: true
      region: us-east-1
      endpoint_url: \${PYLOTA_RECEIVER}
      access_key_id: AKIAAAAAAAAAAAAAAAAA
      secret_access_key: \${PYLOTA_TOKEN_A}
`;

const WHOLE = `# A comment
types:
  order.paid:
    description: "An order was paid: café"
    schema: { type: object, required: [total], properties: { total: { type: number, maximum: 1e6 } } }
branding: { name: Northwind, color: "#0f766e" }
portal_options: { disabled_kinds: [sns] }
policies:
  acme: { retention: { events_days: 90 } }
endpoints:
  crm:
    url: \${PYLOTA_RECEIVER}/crm
    events: [order.*]
    secret: \${PYLOTA_SECRET}
    description: costs $\${PRICE}
    retry_schedule: [30, 300]
    headers: { X-Token: "Bearer \${PYLOTA_TOKEN_A}" }
    transformation:
      code: |
        export default (event) => ({ body: { text: \`Paid: \${event.data.total}\` } });
`;

/** Each file has one endpoint, whose path is the name of the file. */
const FILES: [name: string, content: string, kind?: Expectation["kind"]][] = [
  ["windows.yaml", `\ufeff${endpoint("windows", "description: saved on Windows").replaceAll("\n", "\r\n")}`],
  [
    "plain.json",
    '{ "endpoints": { "plain": { "url": "${PYLOTA_RECEIVER}/plain", "events": ["order.paid"] } } }',
  ],
  ["filter.yaml", endpoint("filter", "filter: { total: { $gt: 100 }, deleted_at: null }")],
  ["archive.yaml", bucket("archive", "{ X-Team: billing }")],
  ["amz-header.yaml", bucket("amz-header", "{ x-amz-team: billing }")],
  ["blank_value.yaml", endpoint("blank", "filter:\n      deleted_at:"), "invalid"],
  ["unknown_field.yaml", endpoint("typo", "evnts: [a.b]"), "invalid"],
  ["broken.yaml", "endpoints: [", "invalid"],
];

/** The date and the checksum in a request to S3, and the list of its signed headers, which may grow. */
const VARIES = /\d{8}T\d{6}Z|(?<=AKIA\w+\/)\d{8}|\d{4}\/\d\d\/\d\d|(?<=SignedHeaders=)[^,]+|^content-md5$/;

export async function configurationFile(s: Session): Promise<void> {
  s.scene = "configuration file";
  await s.serve();
  await s.api("PUT", "/v1/tenants/acme", { name: "Acme" });
  Object.assign(s.env, { PYLOTA_RECEIVER: s.env.RECEIVER, PYLOTA_SECRET: s.env.SECRET });
  const env = { PYLOTA_TOKEN_A: "a".repeat(40) };
  s.write("whole.yaml", WHOLE);
  await s.run("config apply whole.yaml --yes", { env });
  await s.run("config export", { stdout: "yaml" });
  // A job in CI finds a forgotten secret by this failure.
  await s.run("config diff whole.yaml", { kind: "check" });
  s.write("stage.env", `# staging\nexport PYLOTA_TOKEN_A="${env.PYLOTA_TOKEN_A}"\n`);
  await s.run("config diff whole.yaml --env-file stage.env", { kind: "check" });
  await deliverAndDelete(s, "/crm");

  for (const [name, content, kind] of FILES) {
    s.write(name, content);
    const { failed } = await s.run(`config apply ${name} --yes`, { env, kind });
    if (!failed) await deliverAndDelete(s, kind === "invalid" ? null : `/${name.split(".")[0]}`);
  }
}

/** The endpoints are deleted, so that a file which only one release accepts changes no later result. */
async function deliverAndDelete(s: Session, path: string | null): Promise<void> {
  // The last count of the backlog is reused for a second, and may be older than a new endpoint.
  const data = await eventually("every endpoint's backlog is counted", async () => {
    const { data } = await s.api("GET", "/v1/webhooks");
    return data.every(({ backlog }) => backlog.counted_at !== null) && data;
  });
  if (path !== null) {
    s.record(`the endpoint at ${path}${s.mode.json ? " after --json" : ""}`, { failed: false, result: data });
    await s.api("POST", "/v1/events", {
      tenant: "acme",
      type: "order.paid",
      data: { total: 150, deleted_at: null },
    });
    await s.requests(path, 1, { varies: VARIES });
  }
  for (const { id } of data) await s.api("DELETE", `/v1/webhooks/${id}`);
}
