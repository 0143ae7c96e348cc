/**
 * Amazon S3, and servers with its API, such as R2 and MinIO: one `PutObject` for each attempt. The key follows from the
 * event alone, so a retry or a replay overwrites the same object:
 *
 *   webhooks/2026/10/02/evt_01K6….json
 */
import { createHash } from "node:crypto";
import * as z from "zod";
import { rfc3339 } from "../../events/envelope.ts";
import { awsKind } from "../aws/kind.ts";
import { locate, type Location, originField, originOf, serviceHosts, textField } from "../aws/location.ts";
import { type Message, sha256 } from "../aws/message.ts";
import { percentEncode } from "../aws/signature.ts";
import type { DestinationKind } from "../kind.ts";

interface Bucket extends Location {
  bucket: string;
  prefix: string | null;
  path_style: boolean | null;
}

/** A key has 1,024 bytes at most, and the endpoint's URL holds the prefix percent-encoded. */
const MAX_PREFIX_BYTES = 512;
/** An `endpoint_url` may be one of AWS, such as a VPC endpoint. */
const AWS_ORIGIN = /\.amazonaws\.(com|com\.cn|eu)(:\d+)?$/i;

const prefix = textField()
  .overwrite((text) => text.replace(/^\/+|\/+$/g, "").replace(/.$/s, "$&/"))
  .refine(
    (text) => text.isWellFormed() && !/[\p{Cc}\\]/u.test(text),
    "must not contain \\ or control characters",
  )
  .refine(
    (text) => !/(^|\/)\.{0,2}\//.test(text),
    "must not have an empty folder, . or .. between its slashes",
  )
  .refine(
    (text) => new TextEncoder().encode(text).length <= MAX_PREFIX_BYTES,
    `must be at most ${MAX_PREFIX_BYTES} bytes`,
  );

/** AWS's certificates do not cover a host name with a dotted bucket, and most other servers have one host name. */
const isPathStyle = ({ path_style, endpoint_url, bucket }: Bucket): boolean =>
  path_style ?? (endpoint_url !== null || bucket.includes("."));

const folderOf = (config: Bucket): string =>
  `${isPathStyle(config) ? `/${config.bucket}` : ""}/${
    percentEncode(config.prefix ?? "").replaceAll("%2F", "/")
  }`;

function objectOf(event: Pick<Message["event"], "id" | "at">, contentType: string): string {
  const day = rfc3339(event.at).slice(0, "2026-10-02".length).replaceAll("-", "/");
  return `${day}/${event.id}${/[/+]json\s*(;|$)/i.test(contentType) ? ".json" : ""}`;
}

export const s3: DestinationKind = awsKind({
  name: "s3",
  title: "Amazon S3",
  service: "s3",
  action: "s3:PutObject",
  resource: "bucket",
  fields: {
    bucket: textField().regex(
      /^(?!.*\.\.)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/,
      "must be the bucket's name alone, without s3:// or an ARN: 3 to 63 lower-case letters, digits, dots and hyphens",
    ).meta({ description: "The bucket's name." }),
    prefix: prefix.nullish().meta({
      description: "The folder of the objects, such as `webhooks/`. Default: none.",
    }),
    path_style: z.boolean().nullish().meta({
      description:
        "Whether the bucket is in the path instead of the host name. Default: with `endpoint_url`, or a dot in its name.",
    }),
  },
  resolve(given) {
    const location = locate(given);
    if ("message" in location) return location;
    const { bucket, prefix, path_style = null } = given;
    const config: Bucket = { bucket, prefix: prefix || null, path_style, ...location };
    const origin = originOf("s3", location), host = isPathStyle(config) ? "://" : `://${bucket}.`;
    return { config, url: origin.replace("://", host) + folderOf(config), urlField: originField(location) };
  },
  otherTitle: ({ endpoint_url }) =>
    endpoint_url === null || AWS_ORIGIN.test(endpoint_url) ? null : "S3-compatible storage",
  objectKey: ({ prefix }, event, contentType) => (prefix ?? "") + objectOf(event, contentType),
  otherHosts: [serviceHosts(".+\\.s3"), /\.r2\.cloudflarestorage\.com$/],
  buildCall: (message, config) => ({
    method: "PUT",
    path: folderOf(config) + objectOf(message.event, message.contentType),
    headers: {
      "content-type": message.contentType,
      // A bucket with Object Lock demands it.
      "content-md5": createHash("md5").update(message.body).digest("base64"),
      // Without it the library leaves the body unsigned.
      "x-amz-content-sha256": sha256(message.body),
      ...Object.fromEntries(message.attributes.map(([name, value]) => [`x-amz-meta-${name}`, value])),
    },
    body: message.body,
  }),
  acknowledgement: /^\s*$/,
  notFound: /^NoSuchBucket/,
  tooLarge: /^EntityTooLarge/,
});
