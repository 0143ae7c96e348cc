/**
 * `pylota-webhooks secrets rotate-master` seals everything again under PM_MASTER_KEY_NEXT. `pylota-webhooks secrets export` prints the
 * secrets that a trial generated.
 */
import { countEndpoints } from "../../actors/accounts/secrets/master_key.ts";
import { rotateMaster } from "../../actors/accounts/secrets/rotate_master.ts";
import { keptSecrets, secretsOfRow, secretsPath } from "../../lib/settings/local_secrets.ts";
import { realNow, realRandom } from "../../lib/runtime/ports.ts";
import { kidOf, makeSealer } from "../../lib/runtime/seal.ts";
import { driverIn } from "../../lib/store/open_store.ts";
import { type Command, type Line, Refused } from "../command.ts";
import { openStore } from "../open_store.ts";
import { storeOption } from "../store_argument.ts";
import { withStore } from "../store_target.ts";

export const secretCommands: Command[] = [{
  name: "secrets rotate-master",
  kind: "offline",
  summary: "re-encrypt every secret with PM_MASTER_KEY_NEXT; resumes an interrupted run",
  options: {},
  examples: [
    "export PM_MASTER_KEY_NEXT=$(openssl rand -base64 32)   # for every service, and restart them",
    "pylota-webhooks secrets rotate-master",
    "# then: PM_MASTER_KEY takes the value of PM_MASTER_KEY_NEXT, which is unset; restart once more",
  ],
  run: (line) =>
    withStore(line, async ({ config, kv, committer, ids }) => {
      const { masterKey, masterKeyNext } = config.secrets;
      if (masterKeyNext === null) {
        throw new Refused(
          "no_next_key",
          "Cannot rotate the master key: PM_MASTER_KEY_NEXT is not set.",
          "Generate one with: openssl rand -base64 32. Set it for every service and restart them, then run this again.",
        );
      }
      console.error(
        "Every service on this store must have been restarted with PM_MASTER_KEY_NEXT; one without it cannot decrypt what is encrypted now.",
      );
      const sealer = makeSealer(masterKey.bytes, masterKeyNext.bytes, realRandom);
      const done = await rotateMaster({
        kv,
        committer,
        now: realNow,
        ids,
        sealer,
        progress: ({ endpoints, resealed }) =>
          console.error(`${endpoints} endpoints, ${resealed} values re-encrypted`),
        responseProgress: (count) => console.error(`${count} stored responses re-encrypted`),
      });
      const { unopenable } = done, finished = unopenable.length === 0;
      const where = line.env.PM_MASTER_KEY_FILE || line.env.PM_MASTER_KEY ||
          !driverIn(line.host.storage, config.store).can.file
        ? "PM_MASTER_KEY"
        : `PM_MASTER_KEY in ${secretsPath(config.store)}`;
      const lines = unopenable.map(({ endpoint, column, code }) => `${endpoint} ${column}: ${code}`);
      line.answer(
        { ...done, finished, kid: sealer.kid },
        finished
          ? `Done: ${done.endpoints} endpoints, ${done.resealed} values re-encrypted with ${sealer.kid}.\n` +
            `${where} can now take the value of PM_MASTER_KEY_NEXT; unset PM_MASTER_KEY_NEXT and restart the services.`
          : `Not finished: ${unopenable.length} values cannot be decrypted with either key.\n${
            lines.join("\n")
          }\n` +
            "Restore the key that encrypted them, or give each of these endpoints a new secret: " +
            "pylota-webhooks endpoints rotate ID --overlap-hours 0. For a source, use sources rotate-url in the same way. Then run this again.",
      );
      return finished ? 0 : 1;
    }),
}, {
  name: "secrets export",
  kind: "offline",
  summary: "print the secrets that were generated outside production, as settings",
  options: { store: { value: "STORE", about: "the store's file or URL (default PM_STORE)" } },
  examples: ["(umask 077; pylota-webhooks secrets export >> .env)"],
  run: exportSecrets,
}];

/** It reads no other setting, because production's are not valid until they have these secrets. */
async function exportSecrets(line: Line): Promise<void> {
  const { host } = line, store = storeOption(line, "store") ?? host.defaults(line.env).store;
  const refused = (why: string, fix: string): Refused =>
    new Refused(
      "no_secrets",
      `Cannot export the secrets of ${driverIn(host.storage, store).show(store)}: ${why}.`,
      fix,
    );
  const { kv } = await openStore(host, store, { mustExist: true });
  try {
    const secrets = await keptSecrets(store, kv, host.storage);
    if (secrets === null) {
      throw refused("none are kept with it", "Take them from the settings of its service.");
    }
    const { total, unreadable } = await countEndpoints(kv, [kidOf(secretsOfRow(secrets).masterKey.bytes)]);
    if (unreadable > 0) {
      line.notice(
        `warning: this PM_MASTER_KEY cannot decrypt ${unreadable} of ${total} endpoints. ` +
          "If the master key was rotated or replaced, use the newer key instead.",
      );
    }
    // The empty first line ends a last line that lacks its line feed.
    line.answer(secrets, Object.entries(secrets).map(([name, value]) => `\n${name}=${value}`).join(""));
  } finally {
    kv.close();
  }
}
