/** What the stores of earlier releases tell about their secrets. */
import assert from "node:assert/strict";
import { judgeSecrets, PROVEN_AFTER_MS, type Verdict } from "../../../../actors/accounts/secrets/verdict.ts";
import { realRandom } from "../../../../lib/runtime/ports.ts";
import { Secret, type Secrets } from "../../../../lib/settings/config.ts";
import type { SecretsRecord } from "../../../../lib/store/rows/store.ts";
import { HASH_KEY } from "../../../support/isolate.ts";
import { opened, RELEASES, releasesFrom } from "../../../support/snapshots/opened.ts";
import { sampleOf } from "../../../support/sizes.ts";

const MASTER_KEY = new Uint8Array(32).fill(1);
const OTHER = new Secret(new Uint8Array(32).fill(200));

for (const release of sampleOf(RELEASES)) {
  Deno.test(`secrets: the store of ${release} takes its own, and refuses others where its rows can tell`, () =>
    opened(release, async (kv, facts) => {
      const own: Secrets = {
        masterKey: new Secret(MASTER_KEY),
        hashKey: new Secret(HASH_KEY),
        keyPepper: new Secret(Uint8Array.fromBase64(facts.apiKey.pepper)),
        masterKeyNext: null,
        firstKey: null,
        transferKey: null,
      };
      const judge = (
        changes: Partial<Secrets>,
        record: SecretsRecord | null = null,
        laterMs: number = 0,
      ): Promise<Verdict> => {
        const d = {
          kv,
          now: () => facts.now + 1 + laterMs,
          random: realRandom,
          trialSecrets: async () => null,
        };
        return judgeSecrets(d, { ...own, ...changes }, record);
      };
      const { wrong, record } = await judge({});
      assert.deepEqual(wrong, []);
      assert.deepEqual((await judge({ masterKey: OTHER })).wrong, ["PM_MASTER_KEY"]);
      const storesResponses = releasesFrom("0.4.0").includes(release);
      assert.deepEqual((await judge({ hashKey: OTHER })).wrong, storesResponses ? ["PM_HASH_KEY"] : []);

      assert.deepEqual((await judge({ keyPepper: OTHER }, record, PROVEN_AFTER_MS)).wrong, []);
      const proven = (await judge({}, record, PROVEN_AFTER_MS)).record;
      assert.deepEqual((await judge({ keyPepper: OTHER }, proven)).wrong, ["PM_KEY_PEPPER"]);
    }));
}
