/** The doctor on the store itself, with the settings and the network of this machine. It writes a probe row and deletes it. */
import { DELIVERIES_OFF_NOTE } from "../../actors/delivery/deliveries_off.ts";
import { countBacklog } from "../../actors/delivery/stats/backlog.ts";
import { checkBackground } from "../../actors/doctor/background.ts";
import { checkBacklog } from "../../actors/doctor/backlog.ts";
import { checkCertificates } from "../../actors/doctor/certificates.ts";
import { checkEmail } from "../../actors/doctor/email/check.ts";
import { checkHeaders, liveEndpoints, SealCheck } from "../../actors/doctor/endpoints.ts";
import { failed, type Finding, ok, warning } from "../../actors/doctor/finding.ts";
import { checkOutboxes } from "../../actors/doctor/outboxes.ts";
import { checkQuotas, checkRetention, checkRoom } from "../../actors/doctor/storage.ts";
import {
  checkDeadLetters,
  checkJobs,
  checkSchema,
  checkTables,
  schemaOf,
  storeOpens,
} from "../../actors/doctor/store.ts";
import { causeOfHold, fixOfHold } from "../../lib/store/live/hold.ts";
import { environmentOf, holdOf } from "../../lib/store/live/recognise.ts";
import { outboxesIn } from "../../actors/outbox/relay/outboxes.ts";
import { tunnelledSockets } from "../../lib/http/proxy/sockets.ts";
import { USES_FETCH } from "../../lib/http/without_identities.ts";
import { PgError } from "../../lib/postgres/connection.ts";
import { ignoredParameterNotices } from "../../lib/postgres/url/notices.ts";
import { realRandom } from "../../lib/runtime/ports.ts";
import { makeSealer } from "../../lib/runtime/seal.ts";
import {
  completeConfig,
  mayCreateStore,
  type ParsedConfig,
  parseSettings,
} from "../../lib/settings/config.ts";
import { ConfigError } from "../../lib/settings/config_error.ts";
import { LocalSecretsError, secretsPath } from "../../lib/settings/local_secrets.ts";
import { driverIn } from "../../lib/store/open_store.ts";
import { liveHeartbeats } from "../../lib/store/versions/live_instances.ts";
import type { Files } from "../../lib/store/storage.ts";
import { FAULT_WORDS, storeFault } from "../../lib/store/faults/store_fault.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import { exists } from "../../runtimes/shared/files.ts";
import type { ProcessHost } from "../../service/host.ts";
import { openStore } from "../open_store.ts";
import { checkDns } from "./dns.ts";
import { checkEgress } from "./egress.ts";
import { tlsReader } from "./endpoint_tls.ts";
import { checkOutboxVersions } from "./outbox_versions.ts";
import { checkReceivers } from "./receivers.ts";
import { checkSecrets } from "./secrets.ts";
import { checkWrites } from "./writes.ts";
import { checkDegraded } from "../../actors/doctor/degraded.ts";
import { checkClock } from "../../actors/doctor/clock.ts";
import { reportOnly } from "../../lib/store/damage/row_guard.ts";
import { DamagedRowError, keyText } from "../../lib/store/damage/damaged_row.ts";
import { checkLosses } from "../../actors/doctor/damage.ts";
import { withTargetPolicy } from "../../actors/doctor/targets.ts";
import { checkVacuum } from "../../actors/doctor/vacuum.ts";
import { CorrectedRules } from "../../actors/doctor/corrected_rules.ts";
import { readFields } from "../../actors/delivery/transform/result_fields.ts";
import { UNBOUNDED } from "../../lib/runtime/budget.ts";
import { type CpuGuard, LATE } from "../../lib/runtime/cpu_guard.ts";
import type { ResultField } from "../../lib/runtime/ports.ts";
import { outlineOf } from "../../lib/runtime/sandbox/outline.ts";
import { UnmigratedStoreError } from "../../lib/store/versions/unmigrated.ts";

const OVER_API = " To check the running service, run: pylota-webhooks doctor --api";
const OUTLINE_MS = 1_000;

/** Some code takes the parser minutes. Such code has no known fields. */
function returnedFields(cpu: CpuGuard, code: string): ResultField[] {
  try {
    const fields = cpu.runWithin(OUTLINE_MS, () => outlineOf(code), () => performance.now());
    return readFields(JSON.stringify({ fields }))?.ignored ?? [];
  } catch (error) {
    if (error !== LATE) throw error;
    return [];
  }
}

/** Runs all checks in order. A check that an earlier fault makes impossible is left out. */
export async function examineOffline(host: ProcessHost, skip: ReadonlySet<string>): Promise<Finding[]> {
  const findings: Finding[] = [], { storage } = host;
  const parsed = await configured(host, findings);
  if (parsed === null) return findings;
  let opened;
  try {
    opened = await openStore(host, parsed.store, { mustExist: !mayCreateStore(parsed) });
  } catch (error) {
    return [...findings, failed("store", (error as Error).message, "See above.")];
  }
  const { kv, name, can, guardedClock: { now } } = opened;
  const damaged = new Set<string>();
  opened.rowGuard.handler = reportOnly((key) => damaged.add(keyText(key)));
  try {
    const heartbeats = await liveHeartbeats(kv, now),
      instances = heartbeats.length;
    findings.push(storeOpens(can.file ? parsed.store : name, instances), await checkWrites(kv));
    const hold = holdOf(await schemaOf(kv), environmentOf(parsed));
    if (hold !== null) {
      findings.push(failed("hold", `the store is held, because ${causeOfHold(hold)}`, fixOfHold(hold)));
    }
    findings.push(await checkSchema(kv, VERSIONS.length), ...await checkClock(kv, host.now, opened));
    findings.push(
      ...checkTables(opened),
      ...await checkVacuum(opened),
      ...await checkJobs(kv, instances, now),
      ...checkBackground(heartbeats),
    );
    // The dead letters are checked last, so that their finding also names the damaged rows that other checks meet.
    const lettersAt = findings.length, rows = await liveEndpoints(kv);
    findings.push(...await checkDegraded(kv));
    findings.push(...await checkBacklog(kv, await countBacklog(kv, host.now())));
    findings.push(...checkOutboxes(await outboxesIn(kv), host.now()));
    findings.push(...await checkOutboxVersions(kv, parsed.outboxes, host, parsed.envName ?? parsed.env));
    if (can.file && storage.files) findings.push(await checkDisk(storage.files, parsed.store));
    findings.push(await checkQuotas(kv, parsed.pipeline.storageQuotaBytes));
    findings.push(await checkRetention(kv, now()), ...await checkLosses(kv, now()));
    findings.splice(lettersAt, 0, ...await checkDeadLetters(kv, damaged));
    const config = await completeConfig(parsed, kv, realRandom, storage),
      { masterKey, masterKeyNext } = config.secrets;
    findings.push(await checkSecrets({ ...host, kv, now }, config));
    const sealer = makeSealer(masterKey.bytes, masterKeyNext?.bytes ?? null, realRandom);
    const seals = new SealCheck(sealer, masterKeyNext !== null);
    for (const row of rows) findings.push(...await seals.check(row));
    for await (const finding of seals.checkSources(kv)) findings.push(finding);
    findings.push(...seals.summary(), ...checkHeaders(rows));
    const corrected = await CorrectedRules.of({
      kv,
      budget: UNBOUNDED,
      outlineOf: (code) => returnedFields(host.cpu, code),
    });
    for (const row of rows) findings.push(...await corrected.checkEndpoint(row));
    findings.push(...await Array.fromAsync(corrected.checkTypes()));
    const whyNoTls = parsed.httpTransport === "fetch" ? USES_FETCH : undefined;
    findings.push(...checkCertificates(rows, host.now(), whyNoTls));
    if (hold !== null) return findings; // The other checks would reach customers' hosts.
    if (!parsed.pipeline.deliveries) {
      return [
        ...findings,
        warning("configuration", DELIVERIES_OFF_NOTE, "Unset it to check the network too."),
      ];
    }
    if (!skip.has("dns")) findings.push(await checkDns(rows, parsed, host));
    if (!skip.has("smtp")) findings.push(...await checkEmail(parsed, host, kv, now()));
    const egress = await checkEgress(parsed, host), { proxy } = parsed.egress;
    findings.push(...egress);
    if (!skip.has("endpoints") && !egress.some(({ status }) => status === "failed")) {
      const sockets = proxy === null ? host.sockets : tunnelledSockets(host.sockets, proxy);
      const endpoints = await Array.fromAsync(rows, (row) => withTargetPolicy(kv, row, parsed));
      findings.push(
        ...await checkReceivers(endpoints, parsed, {
          ...host,
          sockets,
          directSockets: host.sockets,
          tlsOf: tlsReader(kv, sealer),
        }),
      );
    }
    return findings;
  } catch (error) {
    if (error instanceof DamagedRowError) {
      return [...findings, failed("damaged rows", error.message, "See above.")];
    }
    if (error instanceof UnmigratedStoreError) {
      return [...findings, failed("schema", error.message, "See above.")];
    }
    const fault = storeFault(error);
    if (fault !== null) {
      const { what, fix } = FAULT_WORDS[fault];
      const { cause } = error as Error;
      const said = fault === "refused" && cause instanceof PgError ? `: ${cause.message}` : "";
      return [...findings, failed("store", `it ${what}${said}`, fix)];
    }
    if (!(error instanceof LocalSecretsError)) throw error;
    return [...findings, failed("secrets", error.message, "See above.")];
  } finally {
    kv.close();
  }
}

async function checkDisk(files: Files, path: string): Promise<Finding> {
  const disk = files.disk(path);
  return "room" in disk ? checkRoom(await disk.room(), true) : warning(
    "disk",
    "there is no permission to read its free space",
    "Start Deno with --allow-sys=statfs, as the tasks do.",
  );
}

/** The settings, or null when something is missing without which nothing can be looked at. Makes no file. */
async function configured(host: ProcessHost, findings: Finding[]): Promise<ParsedConfig | null> {
  const env = host.env();
  try {
    const parsed = parseSettings(env, host),
      { store, secrets } = parsed,
      driver = driverIn(host.storage, store);
    findings.push(ok("configuration", `PM_ENV=${parsed.env}, store ${driver.name}`));
    for (const text of parsed.warnings) findings.push(warning("configuration", text, "Correct it."));
    for (const notice of ignoredParameterNotices([store, ...parsed.outboxes])) {
      findings.push(
        warning("configuration", notice, "Remove them, unless another program needs the same URL."),
      );
    }
    if (parsed.allowedTargets.size > 0) {
      const open = [...parsed.allowedTargets].join(",");
      findings.push(
        warning("guard", `PM_ALLOWED_TARGETS opens it for ${open}`, "Unset it anywhere but in development."),
      );
    }
    if (!driver.can.file) return parsed;
    if (!await exists(store)) {
      findings.push(
        failed(
          "store",
          `${store} is not there`,
          `Start the service once, or correct PM_STORE.${env.PYLOTA_URL ? OVER_API : ""}`,
        ),
      );
      return null;
    }
    const given = secrets.masterKey && secrets.keyPepper && secrets.hashKey;
    if (!given && !await exists(secretsPath(store))) {
      const mend =
        "Restore it, or set PM_MASTER_KEY, PM_KEY_PEPPER and PM_HASH_KEY to the values that the store was created with.";
      findings.push(failed("secrets", `${secretsPath(store)} is not there`, mend));
      return null;
    }
    return parsed;
  } catch (error) {
    const faults = error instanceof ConfigError ? error.faults : [(error as Error).message];
    for (const fault of faults) {
      findings.push(failed("configuration", fault, "Correct it; .env.example lists all variables."));
    }
    return null;
  }
}
