/**
 * Amazon S3, and servers with its API, such as R2 and MinIO: one `PutObject` for each attempt. The key follows from the
 * event alone, so a retry or a replay overwrites the same object:
 *
 *   webhooks/2026/10/02/evt_01K6….json
 */
import { createHash } from "node:crypto";
import * as z from "zod";
import type { FieldError } from "../../errors.ts";
import { rfc3339 } from "../../events/envelope.ts";
import { awsKind } from "../aws/kind.ts";
import {
  locate,
  type Location,
  originField,
  originOf,
  regionInUrl,
  serviceHosts,
  textField,
} from "../aws/location.ts";
import { type Message, sha256 } from "../aws/message.ts";
import { percentEncode } from "../aws/signature.ts";
import type { DestinationKind } from "../kind.ts";
import { objectHeaders } from "./headers.ts";

interface Bucket extends Location {
  bucket: string;
  prefix: string | null;
  path_style: boolean | null;
}

/** A key has 1,024 bytes at most, and the endpoint's URL holds the prefix percent-encoded. */
const MAX_PREFIX_BYTES = 512;
/** An `endpoint_url` may be one of AWS, such as a VPC endpoint. */
const AWS_ORIGIN = /\.amazonaws\.(com|com\.cn|eu)(:\d+)?$/i;
const R2_HOST = /\.r2\.cloudflarestorage\.com$/;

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

/** A load balancer under `amazonaws.com` may lead to any server, and does not count. */
const isAws = ({ endpoint_url }: Bucket): boolean =>
  endpoint_url === null || regionInUrl(endpoint_url) !== undefined;

/** The path of `endpoint_url`, such as `/storage/v1/s3`. Usually empty. */
const basePathOf = ({ endpoint_url }: Bucket): string => endpoint_url?.replace(/^\w+:\/\/[^/]+/, "") ?? "";
const hostOf = ({ endpoint_url }: Bucket): string => URL.parse(endpoint_url ?? "")?.hostname ?? "";

/** Fields with which no object would arrive, or none at its key. */
function addressFault(config: Bucket): FieldError | null {
  const { bucket, endpoint_url, path_style } = config, base = basePathOf(config);
  if (
    base !== "" && (isAws(config) || R2_HOST.test(hostOf(config)) || hostOf(config) === "s3.amazonaws.com")
  ) {
    return {
      path: "endpoint_url",
      message: "must be given with no path for AWS and R2. Use bucket and prefix",
    };
  }
  // Under `/storage/v1/s3`, a bucket may be named `storage`.
  if (base.split("/")[1] === bucket && !base.endsWith("/s3") || base.endsWith(`/${bucket}`)) {
    return { path: "endpoint_url", message: "must not have the bucket in its path. Use bucket and prefix" };
  }
  if (endpoint_url === null && bucket.endsWith("--x-s3")) {
    return {
      path: "bucket",
      message: "is a directory bucket, which is not supported. Use a general purpose bucket",
    };
  }
  return endpoint_url === null && path_style === false && bucket.includes(".")
    ? {
      path: "path_style",
      message: "must not be false, because AWS's certificates do not cover a bucket with a dot",
    }
    : null;
}

/** A server's name may begin like the bucket's by chance. */
const repeatedBucket = (config: Bucket): FieldError | undefined =>
  hostOf(config).startsWith(`${config.bucket}.`)
    ? {
      path: "endpoint_url",
      message:
        "begins with the bucket's name. If it is the bucket's own host, remove that name, or each request names the bucket twice",
    }
    : undefined;

const literalPlaceholder = ({ prefix }: Bucket): FieldError | undefined =>
  /\{.*\}|%[Ymd]\b/.test(prefix ?? "")
    ? {
      path: "prefix",
      message: "is used as written, without placeholders. The event's date follows it in each key",
    }
    : undefined;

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
  resourceField: "bucket",
  resolve(given) {
    const location = locate(given);
    if ("message" in location) return location;
    const { bucket, prefix, path_style = null } = given;
    const config: Bucket = { bucket, prefix: prefix || null, path_style, ...location };
    const fault = addressFault(config);
    if (fault !== null) return fault;
    const origin = originOf("s3", location), host = isPathStyle(config) ? "://" : `://${bucket}.`;
    return {
      config,
      url: origin.replace("://", host) + folderOf(config),
      urlField: originField(location),
      warning: repeatedBucket(config) ?? literalPlaceholder(config),
    };
  },
  otherTitle: ({ endpoint_url }) =>
    endpoint_url === null || AWS_ORIGIN.test(endpoint_url) ? null : "S3-compatible storage",
  objectKey: ({ prefix }, event, contentType) => (prefix ?? "") + objectOf(event, contentType),
  otherHosts: [serviceHosts(".+\\.s3"), R2_HOST],
  allowsPath: true,
  attributes: objectHeaders(isAws),
  buildCall: (message, config) => ({
    method: "PUT",
    path: basePathOf(config) + folderOf(config) + objectOf(message.event, message.contentType),
    headers: {
      "content-type": message.contentType,
      // A bucket with Object Lock demands it.
      "content-md5": createHash("md5").update(message.body).digest("base64"),
      // Without it the library leaves the body unsigned.
      "x-amz-content-sha256": sha256(message.body),
      ...Object.fromEntries(message.attributes),
    },
    body: message.body,
  }),
  acknowledgement: /^\s*$/,
  notFound: /^NoSuchBucket/,
  tooLarge: /^EntityTooLarge/,
});
