import assert from "node:assert/strict";
import type { Json } from "../../../e2e/process/support/api.ts";
import { KMS_KEY, REGION } from "./servers.ts";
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

  await step("S3's own headers encrypt, class and tag the object", async () => {
    const headers = {
      "X-Amz-Server-Side-Encryption": "aws:kms",
      "x-amz-server-side-encryption-aws-kms-key-id": KMS_KEY,
      "x-amz-storage-class": "REDUCED_REDUNDANCY",
      "x-amz-tagging": "team=ops",
      "x-amz-meta-shop": "berlin",
      "Cache-Control": "max-age=60",
    };
    const encrypting = await endpointTo(stage, { ...destination, prefix: "encrypted" }, { headers });
    await encrypting.send("1");
    await encrypting.delivered();
    const { Contents: [{ Key }] } = await minio.call("s3", "list_objects_v2", {
      Bucket,
      Prefix: "encrypted/",
    });
    assert.partialDeepStrictEqual(await minio.call("s3", "get_object", { Bucket, Key }), {
      ServerSideEncryption: "aws:kms",
      SSEKMSKeyId: `arn:aws:kms:${KMS_KEY}`,
      StorageClass: "REDUCED_REDUNDANCY",
      TagCount: 1,
      Metadata: { shop: "berlin" },
      CacheControl: "max-age=60",
    });
  });

  await step("a path in endpoint_url is sent and signed", async () => {
    // MinIO takes the path's first segment for the bucket, so the object's key shows the rest.
    const below = await endpointTo(stage, {
      ...destination,
      endpoint_url: `${minio.url}/${Bucket}/v1/s3`,
      bucket: "inner",
    });
    await below.send("1");
    await below.delivered();
    assert.equal((await minio.call("s3", "list_objects_v2", { Bucket, Prefix: "v1/s3/inner/" })).KeyCount, 1);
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
