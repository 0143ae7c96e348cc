import { SECRETS } from "../../../e2e/process/support/remote_place.ts";
import { hosted } from "../../../support/hosted.ts";
import { PgServer, whyNoPostgres } from "../../../support/postgres.ts";
import { psql } from "../../../support/psql.ts";
import { assertDamagedJobHarmsNobody, bytesOf } from "./support.ts";

for (
  const [what, value] of [
    ["is cut", "substr(value, 1, 20)"],
    ["lacks a field", "convert_to(replace(convert_from(value, 'utf8'), 'items', 'itemz'), 'utf8')"],
  ]
) {
  Deno.test(
    `K3: a job in PostgreSQL that ${what} is set aside`,
    { ignore: whyNoPostgres !== null },
    async () => {
      await using server = await PgServer.start();
      await using h = await hosted({ ...SECRETS, PM_STORE: server.url() });
      await assertDamagedJobHarmsNobody(h, (key) =>
        psql(
          server.url(),
          `update pylota_store.queue set value = ${value} where key = '\\x${bytesOf(key).toString("hex")}'`,
        ));
    },
  );
}
