/** The Helm chart, as `helm` renders it. */
import assert from "node:assert/strict";
import { STOP_EXTENSION_MS, STOP_KILL_MS } from "../../lib/limits.ts";
import { ROOT } from "../support/runtime.ts";
import { runProgram } from "../support/within.ts";
import { isInstalled, render, variablesOfContainer } from "./variables.ts";

const needsHelm = { ignore: !await isInstalled("helm") };
const CHART = ["ops/helm", "--set", "image=registry.example.com/webhooks:1"];
const ON_POSTGRES = ["--set", "postgres.secretName=db,replicas=3"];
/** What a copy of the `.env.example` of 0.4.0 puts into the Secret. */
const DEVELOPMENT = {
  PM_ENV: "local",
  PM_HOST: "127.0.0.1",
  PM_STORE: "./data/pm.db",
  PM_ALLOWED_TARGETS: "127.0.0.1:9000",
};

Deno.test("chart: helm lint accepts it, on a file and on PostgreSQL", needsHelm, async () => {
  for (const values of [[], ON_POSTGRES, ["--set", "ca.secretName=db-ca"], ["--set", "ca=null"]]) {
    const { code, stdout, stderr } = await runProgram("helm", ["lint", "--strict", ...CHART, ...values], {
      cwd: ROOT,
    });
    assert.equal(code, 0, stdout + stderr);
  }
});

Deno.test(
  "chart: by default one pod has the file on a volume, whatever the Secret says",
  needsHelm,
  async () => {
    const { Deployment: { spec }, PersistentVolumeClaim, Service } = await render(
      ...CHART,
      "--set-json",
      "env.PM_EVENT_BYTES_PER_SECOND=20000000",
    );
    const { containers: [container], volumes } = spec.template.spec;
    assert.deepEqual([spec.replicas, spec.strategy.type], [1, "Recreate"]);
    assert.equal(volumes[0].persistentVolumeClaim.claimName, PersistentVolumeClaim.metadata.name);
    assert.deepEqual(container.volumeMounts, [{ name: volumes[0].name, mountPath: "/data" }]);
    assert.deepEqual(Service.spec.selector, spec.template.metadata.labels);
    assert.deepEqual(variablesOfContainer(container, { "pylota-webhooks": DEVELOPMENT }), {
      PM_ENV: "production",
      PM_HOST: "0.0.0.0",
      PM_PORT: "8000",
      PM_STORE: "/data/pm.db",
      PM_ALLOWED_TARGETS: "",
      PM_EVENT_BYTES_PER_SECOND: "20000000",
    });
  },
);

Deno.test(
  "chart: on PostgreSQL several pods have no volume, outlast its outage, and get time to stop",
  needsHelm,
  async () => {
    const objects = await render(...CHART, ...ON_POSTGRES), { spec } = objects.Deployment;
    assert.deepEqual([spec.replicas, Object.keys(objects).sort()], [3, ["Deployment", "Service"]]);
    const { containers: [container], terminationGracePeriodSeconds } = spec.template.spec;
    const probes = ["startup", "liveness", "readiness"].map((name) => container[`${name}Probe`].httpGet.path);
    assert.deepEqual(probes, ["/health", "/health", "/ready"]);
    const preStopSeconds = Number(container.lifecycle.preStop.exec.command[1]);
    assert.ok(terminationGracePeriodSeconds > preStopSeconds + (STOP_KILL_MS + STOP_EXTENSION_MS) / 1_000);
  },
);

Deno.test("chart: values that would lose data or be ignored are refused", needsHelm, async () => {
  const table: [set: string, says: RegExp][] = [
    ["replicas=2", /Cannot run several replicas on a file/],
    ["env.PM_EGRESS_PROXY=http://egress:secret@proxy:3128", /Put it into the Secret/],
    ["env.PM_SMTP_URL=smtp://user:secret@mail:587", /PM_SMTP_URL with a login/],
    ["env.PM_OIDC_CLIENT_SECRET=secret", /Cannot set env.PM_OIDC_CLIENT_SECRET/],
    ["env.PM_STORE=postgres://db.example.com/webhooks", /Cannot set env.PM_STORE/],
    ["ca.secretName=a,ca.configMapName=b", /Cannot set both/],
    ["ca.secretName=a,env.NODE_EXTRA_CA_CERTS=/a.pem", /Node reads one file/],
    ["image=", /Cannot install without an image/],
    ["postgres.secret=db", /additional propert.*secret/i],
  ];
  for (const [set, says] of table) await assert.rejects(render(...CHART, "--set", set), says);
});
