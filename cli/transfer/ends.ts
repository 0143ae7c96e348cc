/** The two ends of a transfer. Each is a running service, or a store that the command opens. */
import { resolve } from "node:path";
import { importUnfinished } from "../../actors/transfer/export.ts";
import type { SecretChecks } from "../../actors/accounts/secrets/secret_checks.ts";
import { transferEnded, type TransferStatus } from "../../actors/transfer/status.ts";
import { realIds, realNow } from "../../lib/runtime/ports.ts";
import { digestOf } from "../../lib/store/transfer/page.ts";
import { readPage } from "../../lib/store/transfer/read_page.ts";
import { VERSIONS } from "../../migrations/versions.ts";
import { TRANSFER_PREFIX } from "../../routes/transfer/route.ts";
import { TRANSFER_ROUTES } from "../../routes/transfer/rows.ts";
import type { ProcessHost } from "../../service/host.ts";
import type { Line } from "../command.ts";
import { holdStore, mustBeNew, mustBeStopped, mustBeWhole, opened, type Place, schemaOf } from "./places.ts";
import {
  importFrom,
  pollUntil,
  type Source,
  stillActive,
  type TransferOptions,
  type Transferred,
} from "./run_transfer.ts";
import { serviceClient } from "./service_client.ts";
import { carrySecrets, secretChecksFor } from "./store_secrets.ts";
import { TransferClient } from "./transfer_client.ts";
import { openSource, type Salvage } from "./salvage.ts";

const NO_SECRETS: SecretChecks = {
  PM_MASTER_KEY: "",
  PM_MASTER_KEY_NEXT: null,
  PM_KEY_PEPPER: "",
  PM_HASH_KEY: "",
};

/** For calls that compare no secrets. */
export function withEnd<T>(
  line: Line,
  side: URL | string,
  work: (end: TransferClient) => Promise<T>,
): Promise<T> {
  if (side instanceof URL) return work(serviceClient(side, line.env, (text) => line.notice(text)));
  return opened(line.host, side, (place) => work(storeClient(place, NO_SECRETS)));
}

export function withSource<T>(
  line: Line,
  side: URL | string,
  salvage: Salvage | null,
  work: (source: Source) => Promise<T>,
): Promise<T> {
  if (side instanceof URL) {
    return withEnd(line, side, async (client) => await work(await runningSource(client)));
  }
  return openSource(line.host, side, salvage, async (place) => {
    await mustBeStopped(place);
    await mustBeWhole(place);
    return await work(await stoppedSource(place, await secretChecksFor(line, place, "source")));
  });
}

export function withTarget<T>(
  line: Line,
  side: URL | string,
  work: (target: TransferClient) => Promise<T>,
): Promise<T> {
  if (side instanceof URL) return withEnd(line, side, work);
  return opened(line.host, side, async (place) => {
    await mustBeStopped(place);
    const client = storeClient(place, await secretChecksFor(line, place, "target"));
    if ((await schemaOf(place.kv))?.transfer?.state !== "frozen") await mustBeNew(place);
    return await work(client);
  });
}

/** A transfer whose ends the command both opens. Development secrets go with it, so no secrets are compared. */
export const copyOpened = (
  host: ProcessHost,
  from: string,
  to: string,
  options: TransferOptions,
  salvage: Salvage | null = null,
): Promise<Transferred & { secrets: boolean }> =>
  openSource(host, from, salvage, async (source) => {
    await mustBeStopped(source);
    await mustBeWhole(source);
    return await opened(host, to, async (target) => {
      await mustBeStopped(target);
      await mustBeNew(target);
      const secrets = await carrySecrets(source, target, host);
      const held = await (await stoppedSource(source, NO_SECRETS, true)).hold();
      // A new name makes an interrupted copy start over: a service may have run on the source meanwhile.
      const request = {
        source: realIds(realNow).ulid(),
        schema: held.schema,
        secrets: NO_SECRETS,
        replace: false,
      };
      return { ...await importFrom(held, storeClient(target, NO_SECRETS, true), request, options), secrets };
    });
  });

/** Runs the routes' handlers in this process. */
function storeClient(
  { kv, shown, guardedClock: { now } }: Place,
  secrets: SecretChecks,
  inProcess = false,
): TransferClient {
  const deps = {
    kv,
    now,
    ids: realIds(now),
    secrets,
    knownVersion: VERSIONS.length,
    direct: true,
    inProcess,
  };
  return new TransferClient(
    shown,
    (path, body) => TRANSFER_ROUTES.find((row) => row.path === TRANSFER_PREFIX + path)!.handler(deps, body),
  );
}

/** Resolves when every instance has stopped its pipeline. */
export async function freezeAndDrain(client: TransferClient): Promise<TransferStatus> {
  const id = (await client.freeze()).transfer_id!;
  return await pollUntil(
    client,
    () => statusIn(client, id),
    ({ active_instances }) => active_instances === 0,
  );
}

/** @throws ApiError when that freeze has ended */
async function statusIn(client: TransferClient, id: string): Promise<TransferStatus> {
  const status = await client.status();
  if (status.transfer_id !== id) throw transferEnded();
  return status;
}

async function runningSource(client: TransferClient): Promise<Source> {
  const status = await client.status();
  if (status.state === "importing") throw importUnfinished("export");
  return {
    status,
    frozenAs: client.shown,
    async hold() {
      const { transfer_id, schema } = await freezeAndDrain(client), id = transfer_id!;
      return {
        id,
        schema,
        read: (query) => client.exportPage({ transfer_id: id, ...query }),
        async confirm() {
          if ((await statusIn(client, id)).active_instances > 0) throw stillActive(client); // it was suspended, and woke up
        },
        retire: () => client.finishExport(),
        release: async () => status.state === "running" && await client.thaw(),
      };
    },
  };
}

/** Nothing is written to it but its hold. */
async function stoppedSource(place: Place, secrets: SecretChecks, inProcess = false): Promise<Source> {
  const status = await storeClient(place, secrets).status();
  const id = status.transfer_id ?? digestOf(place.can.file ? resolve(place.store) : place.shown);
  return {
    status,
    frozenAs: null,
    hold: async () => ({
      id,
      schema: status.schema,
      read: (query) => readPage(place.kv, { ...query, inProcess }, place.guardedClock.now),
      confirm: () => mustBeStopped(place),
      retire: (notice) => holdStore(place, "moved", notice),
      release: () => Promise.resolve(),
    }),
  };
}
