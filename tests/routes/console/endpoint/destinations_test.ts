/** An endpoint's page names its kind of destination, and for a bucket the object of each event. */
import assert from "node:assert/strict";
import s3 from "../../../lib/destinations/kinds/s3.ts";
import { withEndpoint } from "../../../lib/destinations/support.ts";
import { signedIn } from "../support.ts";
import { statesOf } from "./support.ts";

for (
  const [endpoint_url, title] of [[null, "Amazon S3"], [
    "https://minio.example.com",
    "S3-compatible storage",
  ]] as const
) {
  const given = { destination: { ...s3.given.destination, prefix: "web hooks", endpoint_url } };
  Deno.test(
    `endpoint page: ${title} is named, with the key that the object was put under`,
    withEndpoint({ ...s3, given }, {}, async ({ api, key, made, respond, send }) => {
      let putAt = "";
      respond(({ url }) => {
        putAt = decodeURIComponent(url);
        return s3.accepted;
      });
      await send();
      const { text } = statesOf((await (await signedIn(api, key)).get(`/console/endpoints/${made.id}`)).text);
      assert.ok(text("health").endsWith(title), text("health"));
      assert.equal(text("object-key"), /web hooks\/.+/.exec(putAt)![0]);
    }),
  );
}
