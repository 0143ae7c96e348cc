/** What the stores of earlier releases tell about their secrets. */
import assert from "node:assert/strict";
import { judgeSecrets, type Verdict } from "../../../../actors/accounts/secrets/verdict.ts";
import { Secret, type Secrets } from "../../../../lib/settings/config.ts";
import type { SecretsRecord } from "../../../../lib/store/rows/store.ts";
import { HASH_KEY, MASTER_KEY } from "../../../support/isolate.ts";
import { opened, RELEASES } from "../../../support/snapshots/opened.ts";
import { sampleOf } from "../../../support/sizes.ts";

const OTHER = new Secret(new Uint8Array(32).fill(200));

for (const release of sampleOf(RELEASES)) {
  Deno.test(`secrets: the store of ${release} refuses another master key, and records its own secrets`, () =>
    opened(release, async (kv, facts) => {
      const own: Secrets = {
        masterKey: new Secret(MASTER_KEY),
        hashKey: new Secret(HASH_KEY),
        keyPepper: new Secret(Uint8Array.fromBase64(facts.apiKey.pepper)),
        masterKeyNext: null,
        firstKey: null,
        transferKey: null,
      };
      const judge = (changes: Partial<Secrets>, record: SecretsRecord | null = null): Promise<Verdict> =>
        judgeSecrets({ kv, now: () => facts.now }, { ...own, ...changes }, record);
      const { wrong, record } = await judge({});
      assert.deepEqual(wrong, []);
      assert.deepEqual((await judge({ masterKey: OTHER })).wrong, ["PM_MASTER_KEY"]);
      assert.deepEqual((await judge({ hashKey: OTHER }, record)).wrong, ["PM_HASH_KEY"]);
      assert.deepEqual((await judge({ keyPepper: OTHER }, record)).wrong, ["PM_KEY_PEPPER"]);
      const guessed = { ...record, pepper: { ...record.pepper, unproven: { since: 0, upgraded_at: 0 } } };
      assert.deepEqual((await judge({ keyPepper: OTHER }, guessed)).wrong, []);
    }));
}
