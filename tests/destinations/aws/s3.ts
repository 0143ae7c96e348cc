import assert from "node:assert/strict";
import type { Json } from "../../process/support/api.ts";
import { REGION } from "./servers.ts";
import { AWKWARD, checkCredentials, endpointTo, type Stage, userOfGuide } from "./stage.ts";

export default async function (stage: Stage): Promise<void> {
  const { moto, minio, step } = stage, Bucket = "orders", prefix = "web hooks/(ü)+&=%20/";
  const bucket = { Bucket, CreateBucketConfiguration: { LocationConstraint: REGION } };
  await minio.call("s3", "create_bucket", bucket);
  const destination = {
    kind: "s3",
    bucket: Bucket,
    prefix,
    region: REGION,
    endpoint_url: minio.url,
    ...minio.key,
  };
  const endpoint = await endpointTo(stage, destination);

  await step("an event is one object, also after a replay, and its signature verifies", async () => {
    const event = await endpoint.send(AWKWARD);
    await endpoint.attempts(1);
    await endpoint.replay(event);
    assert.deepEqual((await endpoint.attempts(2)).map(({ status }) => status), ["succeeded", "succeeded"]);
    const { Contents } = await minio.call("s3", "list_objects_v2", { Bucket });
    const { Body, Metadata, ContentType } = await minio.call("s3", "get_object", {
      Bucket,
      Key: Contents[0].Key,
    });
    const { occurred_at, data } = endpoint.verify({ body: Body, attributes: Metadata });
    const key = `${prefix}${occurred_at.slice(0, 10).replaceAll("-", "/")}/${event.id}.json`;
    assert.deepEqual([Contents.map(({ Key }: Json) => Key), ContentType, data.n], [
      [key],
      "application/json",
      AWKWARD,
    ]);
  });

  await step("MinIO's refusals name their cause", async () => {
    const table: [change: Json, cause: string][] = [
      [{ bucket: "missing" }, "s3_not_found"],
      [{ region: "us-west-2" }, "aws_wrong_region"],
      [{ secret_access_key: "not-the-secret" }, "aws_secret_rejected"],
      [{ access_key_id: "nobody" }, "aws_key_unknown"],
    ];
    for (const [change, cause] of table) {
      assert.partialDeepStrictEqual(await endpoint.testWith({ ...destination, ...change }), {
        status: "failed",
        cause,
      });
    }
  });

  await step("moto takes the guide's policy, and wrong credentials name their cause", async () => {
    await moto.call("s3", "create_bucket", bucket);
    const key = await userOfGuide(moto, "s3:PutObject");
    assert.equal(
      (await endpoint.testWith({ ...destination, prefix: null, endpoint_url: moto.url, ...key })).status,
      "succeeded",
    );
    await checkCredentials(moto, endpoint, "s3:PutObject");
  });
}
