import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { responding } from "../chat/support.ts";
import type { Fixture } from "../support.ts";
import { KEY, SECRETS, xmlError } from "./aws.ts";

const META = "x-amz-meta-";
export const VPC = "https://bucket.vpce-0a1b-c2d3.s3.eu-west-1.vpce.amazonaws.com";
export const R2 = "https://0123abcd.r2.cloudflarestorage.com";

export default {
  given: { destination: { kind: "s3", bucket: "orders", region: "eu-west-1", ...KEY } },
  secrets: SECRETS,
  accepted: responding(200),
  messageOf({ method, body, headers }) {
    // AWS demands it for a bucket with Object Lock, which MinIO does not.
    assert.deepEqual([method, headers["content-md5"]], [
      "PUT",
      createHash("md5").update(body).digest("base64"),
    ]);
    const metadata = Object.entries(headers).filter(([name]) => name.startsWith(META));
    return {
      body,
      attributes: Object.fromEntries(metadata.map(([name, value]) => [name.slice(META.length), value])),
    };
  },
  unfit: [
    [{}, '{ body: {}, headers: { city: "Zürich" } }', /visible ASCII/],
    [{}, '{ body: {}, headers: { "x-amz-encryption": "AES256" } }', /is not an S3 header/],
    [{}, '{ body: {}, headers: { a: "a".repeat(999), b: "b".repeat(999) } }', /2000 bytes of metadata/],
  ],
  places: [
    [{}, "https://orders.s3.eu-west-1.amazonaws.com/"],
    [{ prefix: "/web hooks" }, "https://orders.s3.eu-west-1.amazonaws.com/web%20hooks/"],
    [{ prefix: "" }, "https://orders.s3.eu-west-1.amazonaws.com/"],
    [{ bucket: "orders.example.com" }, "https://s3.eu-west-1.amazonaws.com/orders.example.com/"],
    [{ endpoint_url: R2, region: "auto" }, `${R2}/orders/`],
    [{ endpoint_url: "https://s3.example.com", path_style: false }, "https://orders.s3.example.com/"],
    [{ endpoint_url: `${R2}/orders` }, /^destination.endpoint_url .*with no path/],
    [
      { endpoint_url: "https://s3.example.com/storage/v1/s3/" },
      "https://s3.example.com/storage/v1/s3/orders/",
    ],
    [
      { endpoint_url: "https://s3.example.com/orders/webhooks" },
      /^destination.endpoint_url must not have the bucket/,
    ],
    [{ endpoint_url: "https://s3.example.com/a/../b" }, /^destination.endpoint_url .*plain path/],
    [{ endpoint_url: "https://s3.example.com/a?b" }, /^destination.endpoint_url .*plain path/],
    [{ endpoint_url: VPC, region: "us-east-1" }, /^destination.region must be eu-west-1/],
    [{ bucket: "a.example.com", path_style: false }, /^destination.path_style .*certificates/],
    [{ bucket: "orders--euw1-az1--x-s3" }, /^destination.bucket is a directory bucket/],
    [{ region: "auto" }, /^destination.region .*give endpoint_url/],
    [{ bucket: "s3://orders" }, /^destination.bucket .*without s3:/],
    [{ bucket: "evil.example.com/" }, /^destination.bucket /],
    [{ prefix: "a/../../other-bucket" }, /^destination.prefix /],
  ],
  refusals: [
    [responding(404, xmlError("NoSuchBucket")), "s3_not_found"],
    [responding(403, xmlError("AccessDenied", "Access Denied")), "s3_access_denied"],
    [
      responding(403, xmlError("AccessDenied", "is not authorized to perform: kms:GenerateDataKey")),
      "aws_kms_failed",
    ],
    [responding(301, xmlError("PermanentRedirect")), "aws_wrong_region"],
    [responding(503, xmlError("SlowDown")), "aws_throttled"],
    [responding(200, xmlError("InternalError")), "aws_unavailable"],
    [responding(400, xmlError("EntityTooLarge")), "event_too_large"],
  ],
} satisfies Fixture;
