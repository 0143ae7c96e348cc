/** Signs a call with AWS Signature Version 4 (`docs/decisions/aws4fetch.md`). The library only signs: the guard sends. */
import { AwsV4Signer } from "aws4fetch";
import type { Credentials } from "../kind.ts";

export interface Call {
  method: "POST" | "PUT";
  /** Percent-encoded. */
  path: string;
  headers: Record<string, string>;
  body: Uint8Array;
}

/** Derived keys live as long as the opened credentials do, which is a minute at most. */
const derivedKeys = new WeakMap<Credentials, Map<string, ArrayBuffer>>();

/** The call's headers with its signature. @param at Unix ms */
export async function signedHeaders(
  { method, path, headers, body }: Call,
  { service, region, origin }: { service: string; region: string; origin: string },
  credentials: Credentials,
  at: number,
): Promise<Record<string, string>> {
  const cache = derivedKeys.getOrInsertComputed(credentials, () => new Map());
  const signed = await new AwsV4Signer({
    method,
    url: origin + path,
    headers,
    body: body as Uint8Array<ArrayBuffer>,
    accessKeyId: credentials["access_key_id"]!,
    secretAccessKey: credentials["secret_access_key"]!,
    sessionToken: credentials["session_token"] ?? undefined,
    service,
    region,
    datetime: new Date(at).toISOString().replace(/[:-]|\.\d+/g, ""),
    cache,
  }).sign();
  return Object.fromEntries(signed.headers);
}

/** Percent-encoding as the signature and AWS's SDKs write it. Some servers encode a request again before they check it. */
export const percentEncode = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);

/** A call in AWS's JSON protocol. @param target such as `AmazonSQS.SendMessage` */
export const jsonCall = (version: "1.0" | "1.1", target: string, input: unknown): Call => ({
  method: "POST",
  path: "/",
  headers: { "content-type": `application/x-amz-json-${version}`, "x-amz-target": target },
  body: new TextEncoder().encode(JSON.stringify(input)),
});
