/** The chart's `ca`: the service runs on Node as the rendered pod says, against servers with private authorities. */
import assert from "node:assert/strict";
import { mintKey } from "../../lib/api_key_text.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { hasNode } from "../../tools/test/nodes.ts";
import { startSmtp } from "../actors/alerts/smtp_server.ts";
import { Cluster } from "../lib/postgres/urls/cluster.ts";
import { type Env, run, startService } from "../e2e/process/support/process.ts";
import { SECRETS } from "../e2e/process/support/remote_place.ts";
import { freePort } from "../support/free_port.ts";
import { whyNoPostgres } from "../support/postgres.ts";
import { isInstalled, render, variablesOfContainer } from "./variables.ts";

const hasHelm = await isInstalled("helm"), ON_NODE = { runtime: "node" } as const;
const podOf = async (values: string) =>
  (await render("ops/helm", "--set", `image=webhooks:1,${values}`)).Deployment.spec.template.spec;

Deno.test(
  "chart: a ConfigMap's bundle is mounted beside the store's file",
  { ignore: !hasHelm },
  async () => {
    const { volumes, containers: [{ volumeMounts }] } = await podOf("ca.configMapName=rds,ca.key=bundle.pem");
    assert.deepEqual(volumes[1].configMap, { name: "rds", items: [{ key: "bundle.pem", path: "ca.crt" }] });
    assert.deepEqual(volumeMounts.map(({ name }: { name: string }) => name), [
      volumes[0].name,
      volumes[1].name,
    ]);
  },
);

Deno.test("chart: with ca, the store, an outbox and SMTP are trusted, and no URL names a file", {
  ignore: !hasHelm || !hasNode() || whyNoPostgres !== null,
}, async () => {
  await using cluster = await Cluster.start({ standby: false, certificates: ["root", "ordinary"] });
  await using smtp = await startSmtp();
  await cluster.run("create database shop");
  // Only on localhost does a URL without `sslmode` skip the verification.
  const urlOf = (database: string): string => cluster.url(`app:hunter2@DB/${database}?sslmode=require`);
  const secrets: Record<string, Env> = {
    "pylota-webhooks": {
      ...SECRETS,
      PM_FIRST_KEY: mintKey("live", realRandom).text,
      PM_OUTBOX: urlOf("shop"),
      PM_SMTP_URL: smtp.url.replace(/\?ca=.*/, ""),
      PM_PUBLIC_URL: "https://127.0.0.1/hooks",
    },
    db: { uri: urlOf("postgres") },
    "db-ca": {
      "ca.crt": Deno.readTextFileSync(smtp.caFile) + Deno.readTextFileSync(`${cluster.files}/root.crt`),
    },
  };
  const { volumes: [{ secret }], containers: [container] } = await podOf(
    "postgres.secretName=db,ca.secretName=db-ca",
  );
  // The cluster's folder stands for the container's root.
  const mount = cluster.files + container.volumeMounts[0].mountPath;
  await Deno.mkdir(mount, { recursive: true });
  for (const { key, path } of secret.items) {
    await Deno.writeTextFile(`${mount}/${path}`, secrets[secret.secretName]![key]!);
  }
  const { NODE_EXTRA_CA_CERTS: file, ...variables } = variablesOfContainer(container, secrets);
  const withoutCa = { ...variables, PM_HOST: "127.0.0.1", PM_PORT: String(freePort()) };
  const env = { ...withoutCa, NODE_EXTRA_CA_CERTS: cluster.files + file };

  assert.match((await run("start", withoutCa, [], ON_NODE)).stderr, /not trusted.*ca\.secretName/);
  const installed = await run("pylota-webhooks", env, ["outbox", "install"], ON_NODE);
  assert.equal(installed.code, 0, installed.stderr);
  await using service = await startService(env, ON_NODE);
  await service.says(/"outbox_connected"/);
  const { stdout } = await run("pylota-webhooks", env, ["doctor", "--skip", "dns,endpoints"], ON_NODE);
  assert.ok(smtp.logins > 0, stdout);
});
