/**
 * How a webhook's headers travel in a `PutObject`, and which of them S3 would refuse. Pure.
 *
 *   x-amz-storage-class    an option of the request, which is sent and signed under its own name
 *   x-amz-meta-team        metadata, sent as it is
 *   team                   metadata, sent as x-amz-meta-team
 *   x-amz-team             metadata, sent as x-amz-meta-x-amz-team, with a warning
 */
import type { AttributeRules, HeaderFinding, KnownHeaders } from "../attributes.ts";

const METADATA = "x-amz-meta-", ENCRYPTION = "x-amz-server-side-encryption", LOCK = "x-amz-object-lock-";
const CUSTOMER_KEY = `${ENCRYPTION}-customer-`;
/** S3 takes 2,048 bytes of names and values. The webhook's own need about 150, and more with each further signature. */
const MAX_METADATA_BYTES = 1_900, SAFE_METADATA_BYTES = 1_400;

interface RequestOption {
  /** Absent: any value. */
  values?: readonly string[];
  /** Some servers have further values, so an unknown one gets only a warning. */
  isOpen?: true;
  needsKms?: true;
  /** One of these must be sent too. A transformation may add it, so its absence gets only a warning. */
  needs?: readonly string[];
}

const OPTIONS = new Map<string, RequestOption>([
  [ENCRYPTION, { values: ["AES256", "aws:kms", "aws:kms:dsse", "aws:fsx", "aws:backup"] }],
  [`${ENCRYPTION}-aws-kms-key-id`, { needsKms: true }],
  [`${ENCRYPTION}-context`, { needsKms: true }],
  [`${ENCRYPTION}-bucket-key-enabled`, { values: ["true", "false"] }],
  ["x-amz-storage-class", {
    values:
      "STANDARD STANDARD_IA ONEZONE_IA INTELLIGENT_TIERING GLACIER_IR GLACIER DEEP_ARCHIVE REDUCED_REDUNDANCY"
        .split(" "),
    isOpen: true,
  }],
  ["x-amz-acl", {
    values:
      "private bucket-owner-full-control bucket-owner-read public-read public-read-write authenticated-read aws-exec-read"
        .split(" "),
    isOpen: true,
  }],
  ["x-amz-grant-full-control", {}],
  ["x-amz-grant-read", {}],
  ["x-amz-grant-read-acp", {}],
  ["x-amz-grant-write-acp", {}],
  [`${LOCK}mode`, {
    values: ["GOVERNANCE", "COMPLIANCE"],
    needs: [`${LOCK}retain-until-date`, `${LOCK}event-hold`],
  }],
  [`${LOCK}retain-until-date`, { needs: [`${LOCK}mode`] }],
  [`${LOCK}legal-hold`, { values: ["ON", "OFF"] }],
  [`${LOCK}event-hold`, { values: ["ON", "OFF"] }],
  [`${LOCK}event-hold-duration-days`, {}],
  [`${LOCK}event-hold-duration-years`, {}],
  ["x-amz-tagging", {}],
  ["x-amz-expected-bucket-owner", {}],
  ["x-amz-request-payer", { values: ["requester"] }],
  ["x-amz-website-redirect-location", {}],
  ["cache-control", {}],
  ["expires", {}],
]);

const lettersOf = (name: string): string => name.replace(/^x.amz.|[^a-z]/g, "");

/** The options by their names in AWS's SDKs and its command, such as `StorageClass`. */
const SDK_NAMES = new Map<string, string>([
  ...[...OPTIONS.keys()].map((name): [string, string] => [lettersOf(name), name]),
  ["sse", ENCRYPTION],
  ["ssekmskeyid", `${ENCRYPTION}-aws-kms-key-id`],
  ["ssekmsencryptioncontext", `${ENCRYPTION}-context`],
  ["bucketkeyenabled", `${ENCRYPTION}-bucket-key-enabled`],
]);

/** A customer's key cannot be saved, but a stored endpoint may have one. It must never become metadata. */
const isOption = (name: string): boolean => OPTIONS.has(name) || name.startsWith(CUSTOMER_KEY);

const metadataKey = (name: string): string => name.startsWith(METADATA) ? name.slice(METADATA.length) : name;

/** Whether the name is `x-amz-meta-` and a key that no other header has. */
function isOwnMetadata(name: string, names: readonly string[]): boolean {
  const key = metadataKey(name);
  return key !== name && !/^(webhook-|svix-|$)/.test(key) && (isOption(key) || !names.includes(key));
}

/** Matches the names that hold one of these words, which are patterns. */
const anyWord = (words: string): RegExp => new RegExp(`(?<![a-z])(${words.replaceAll(" ", "|")})s?(?![a-z])`);

/** The other `x-amz-` names that must not become metadata. The first match gives the reason. */
const REFUSED: readonly { names: RegExp; reason: string; isHarmless: boolean }[] = [
  {
    names: /crypt(?!o)|server.?side|(?<![a-z])(sse|kms)/,
    reason: "the object would not be encrypted as the name says",
    isHarmless: false,
  },
  {
    names: anyWord(
      "secret password credential signature authorization mfa " +
        "(security|session|s3session|access|auth).?token (access|api|customer|private|secret).?key",
    ),
    reason: "every reader of the object would see the credential",
    isHarmless: false,
  },
  {
    names: anyWord(
      "acl ^x-amz-grant object.?lock[a-z]* legal.?hold retain.?until[a-z]* bucket.?owner bypass.?governance",
    ),
    reason: "the object would not be protected as the name says",
    isHarmless: false,
  },
  {
    names: new RegExp(
      "^x-amz-((sdk-)?checksum-|copy-source|(date|content-sha256|decoded-content-length|trailer|region-set|" +
        "write-offset-bytes|rename-source|(metadata|tagging)-directive)$)",
    ),
    reason: "it would not have the effect that it has in S3",
    isHarmless: true,
  },
];

function reviewHeader(name: string, headers: KnownHeaders): HeaderFinding[] {
  const found = (message: string, isError = true): HeaderFinding[] => [{ name, message, isError }];
  if (name.startsWith(CUSTOMER_KEY)) {
    return found(
      `asks for encryption with your own key (SSE-C), which is not supported. Use ${ENCRYPTION}: aws:kms`,
    );
  }
  const prefixed = `is stored as the metadata ${METADATA}${name}`;
  if (name.startsWith(METADATA)) {
    return isOwnMetadata(name, Object.keys(headers))
      ? []
      : found(`${prefixed}, because it needs a name that neither the webhook nor another header uses`, false);
  }
  const meant = OPTIONS.has(name) ? undefined : SDK_NAMES.get(lettersOf(name));
  if (name.startsWith("x-amz-") && !OPTIONS.has(name)) {
    const refused = REFUSED.find(({ names }) => names.test(name));
    const question = meant && `Did you mean ${meant}?`;
    if (refused === undefined) {
      const advice = question ?? `Check its spelling, or use ${METADATA}NAME for metadata`;
      return found(`${prefixed}, and S3 does not act on it. ${advice}`, false);
    }
    const advice = question ?? "Check its spelling, or remove it";
    const message = `is not an S3 header that an endpoint can set. As metadata, ${refused.reason}. ${advice}`;
    return [{ name, message, isError: true, isHarmless: refused.isHarmless }];
  }
  if (meant) {
    const protects = REFUSED.some(({ names, isHarmless }) => !isHarmless && names.test(meant));
    return found(`is only metadata, on which S3 does not act. Did you mean ${meant}?`, protects);
  }
  const { values, isOpen, needsKms, needs } = OPTIONS.get(name) ?? {}, value = headers[name];
  if (values && value && !values.includes(value)) {
    return found(
      `${isOpen ? "may be refused, because it is not" : "must be"} one of ${values.join(", ")}`,
      !isOpen,
    );
  }
  if (needsKms && headers[ENCRYPTION] !== null && !headers[ENCRYPTION]?.startsWith("aws:kms")) {
    return found(`needs the header ${ENCRYPTION}: aws:kms`);
  }
  return needs?.every((other) => !(other in headers))
    ? found(`works only with ${needs[0]}. Add that to the headers or to the transformation`, false)
    : [];
}

/** R2 and some other servers take more than AWS and MinIO do. */
function reviewSize(headers: KnownHeaders, isAws: boolean): HeaderFinding[] {
  const bytes = Object.entries(headers).filter(([name]) => !isOption(name))
    .reduce((sum, [name, value]) => sum + metadataKey(name).length + (value?.length ?? 0), 0);
  if (bytes <= SAFE_METADATA_BYTES) return [];
  const message =
    `add ${bytes} bytes of metadata. S3 and MinIO refuse more than 2 KB, including the webhook's ` +
    `id, type and signatures, so keep them within ${SAFE_METADATA_BYTES} bytes`;
  return [{ name: null, message, isError: isAws && bytes > MAX_METADATA_BYTES }];
}

export const objectHeaders = <Config>(isAws: (config: Config) => boolean): AttributeRules<Config> => ({
  max: Infinity,
  isOption,
  headerName: (name, names) => isOption(name) || isOwnMetadata(name, names) ? name : METADATA + name,
  review: (headers, config) => [
    ...Object.keys(headers).flatMap((name) => reviewHeader(name, headers)),
    ...reviewSize(headers, isAws(config)),
  ],
});
