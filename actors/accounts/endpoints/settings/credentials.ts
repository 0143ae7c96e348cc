/** The settings that hold secrets or keys. `../credentials/` checks and seals their values. */
import * as z from "zod";
import { withMaskedQuery } from "../../../../lib/http/auth/token_url.ts";
import { checkHeaders, maskedHeaders } from "../../../../lib/http/endpoint_headers.ts";
import { instantShown, iso } from "../../../../lib/instants.ts";
import { legacyFormat } from "../../../../lib/signing/legacy_signing.ts";
import { MAX_SECRET_CHARS, parseSecret, SIGNATURE_VERSIONS } from "../../../../lib/signing/signing.ts";
import { authShown } from "../../../../lib/store/rows/endpoint_auth.ts";
import { signatureVersionsOf } from "../../../../lib/store/rows/endpoints.ts";
import type { CertificateFacts } from "../../../../lib/x509/certificates.ts";
import { checkAuth, withAuth } from "../credentials/auth.ts";
import { authChange, authGiven } from "../credentials/auth_input.ts";
import { changedHeaders, valueRuleOf, valuesIn } from "../credentials/header_changes.ts";
import { legacyGiven } from "../../model/legacy_signature.ts";
import { checkTls, withTls } from "../credentials/tls.ts";
import { tlsGiven } from "../credentials/tls_input.ts";
import { withHeaders, withLegacy, withVersions } from "../seals.ts";
import { setting } from "./setting.ts";

export const ownSecret = z.string().max(MAX_SECRET_CHARS, { abort: true }).refine(
  (text) => parseSecret(text) !== null,
  "must be whsec_ and then 24 to 75 bytes in base64. For a receiver whose key is a text, give whsec_ and the base64 of that whole text",
).optional().meta({
  description:
    "A secret that the receiver has already: `whsec_` and 24 to 75 bytes in base64. Without it one is generated.",
});

export const secret = setting({
  label: "Own secret",
  traits: { audit: "masked", change: "secret", feature: null, kinds: "headers", since: null },
  create: ownSecret,
  secret: "secret_enc",
});

const versions = z.array(z.enum(SIGNATURE_VERSIONS));

const certificateShown = z.object({
  subject: z.string(),
  issuer: z.string(),
  fingerprint: z.string().meta({ description: "SHA-256, as `openssl x509 -fingerprint -sha256` prints it." }),
  expires_at: instantShown,
});

const showCertificate = (
  { subject, issuer, fingerprint, expires_at }: CertificateFacts,
): z.infer<typeof certificateShown> => ({ subject, issuer, fingerprint, expires_at: iso(expires_at) });

const SIGNING = { change: "signatures", feature: "request_format", kinds: "headers", since: null } as const;
/** What the audit log shows. `username` is not among them: it may be an API key. */
const AUTH_FIELDS = ["type", "token_url", "client_id", "scopes", "audience"];
const TLS_FIELDS = ["client_certificate", "ca"];

export const credentialSettings = {
  headers: setting({
    label: "Own headers",
    traits: { audit: "masked", change: "headers", feature: "headers", kinds: "headers", since: null },
    create: z.record(z.string(), z.string()).nullish().meta({
      description: "Custom headers for every request, by name. Their values are encrypted. " +
        "A platform key may set `Host` and `X-Forwarded-Proto` for an internal target.",
    }),
    update: z.record(z.string(), z.string().nullable()).nullish().meta({
      description:
        "A header that is left out or given as `***` stays. Null removes a header, or all of them. When the endpoint " +
        "moves to another origin, queue, topic, bus or bucket, each header must be given again or removed.",
    }),
    problems(headers, { d, by, old, input }) {
      const mayRoute = old?.routing_headers || by?.level === "platform" && d.guard.hasInternalTargets;
      return checkHeaders(valuesIn(headers), valueRuleOf(old ?? input), undefined, mayRoute);
    },
    apply: async (row, headers, { d, input }) =>
      headers === undefined
        ? row
        : withHeaders(d, row, await changedHeaders(d.sealer, row, { headers, replaces: input.replaces })),
    shown: z.record(z.string(), z.string()).meta({ description: "Names only: every value is `***`." }),
    show: maskedHeaders,
    secret: "headers_enc",
  }),
  signature_versions: setting({
    label: "Signatures",
    traits: { ...SIGNING, audit: "value" },
    given: versions.min(1).max(SIGNATURE_VERSIONS.length)
      .refine((versions) => versions.includes("v1"), "must hold v1")
      .refine((versions) => new Set(versions).size === versions.length, "must not hold a version twice")
      .optional().meta({
        description: "`v1` (HMAC) is required and the default. `v2a` and `v1a` add an Ed25519 signature.",
      }),
    apply: (row, versions, { d }) => versions === undefined ? row : withVersions(d, row, versions),
    shown: versions,
    show: signatureVersionsOf,
  }),
  legacy_signature: setting({
    label: "Old signature",
    traits: { ...SIGNING, audit: ["header", "algorithm", "timestamp_header"] },
    given: legacyGiven.nullish().meta({
      description:
        "A second signature, in your previous system's format, until all receivers verify `webhook-signature`.",
    }),
    apply: (row, signature, { d }) => signature === undefined ? row : withLegacy(d, row, signature),
    shown: legacyFormat.nullable(),
    show: (row) => row.legacy_signature ?? null,
    secret: "legacy_enc",
  }),
  auth: setting({
    label: "Authentication",
    traits: { audit: AUTH_FIELDS, change: "auth", feature: "authentication", kinds: "receiver", since: null },
    create: authGiven.nullish().meta({
      description: "Credentials for the `Authorization` header. `user:password@` in `url` becomes `basic`.",
    }),
    update: authChange.nullish().meta({
      description:
        "With the same `type`, a field that is left out stays. Null removes the credentials. When `url` or " +
        "`token_url` moves to another origin, the secret must be given again.",
    }),
    async check(auth, edit) {
      const { input: { url }, old } = edit;
      return { request: { url, auth }, seen: old, checked: await checkAuth(edit, { url, auth }) };
    },
    async apply(row, value, commit) {
      const { d, old } = commit;
      if (value === undefined) return withAuth(d, row, undefined);
      // A token URL's trust depends on the row, which may have changed since the check.
      const { request, seen, checked } = value;
      const isAsChecked = old?.url === seen?.url && old?.auth_enc === seen?.auth_enc;
      return withAuth(d, row, isAsChecked ? checked : await checkAuth(commit, request));
    },
    shown: authShown.nullable().meta({ description: "Without its secrets." }),
    show: ({ auth }, seesWholeUrls) =>
      auth === undefined ? null : seesWholeUrls ? auth : withMaskedQuery(auth),
    secret: "auth_enc",
  }),
  tls: setting({
    label: "TLS",
    traits: { audit: TLS_FIELDS, change: "tls", feature: "authentication", kinds: "tls", since: null },
    given: tlsGiven.nullish().meta({
      description:
        "Mutual TLS and private authorities. A field that is left out stays, and null removes it, or all of them. " +
        "When `url` moves to another origin, the key must be given again.",
    }),
    check: (tls, { d }) => checkTls(d, tls),
    async apply(row, change, { d, old, writes }) {
      const secured = await withTls(d, row, change, old);
      writes.push(...secured.writes);
      return secured.row;
    },
    shown: z.object({
      client_certificate: certificateShown.nullable(),
      ca: z.array(certificateShown).nullable(),
    })
      .nullable().meta({ description: "The key is never shown." }),
    show: ({ tls }) =>
      tls === undefined ? null : {
        client_certificate: tls.client_certificate && showCertificate(tls.client_certificate),
        ca: tls.ca?.map(showCertificate) ?? null,
      },
    secret: "tls_enc",
  }),
};
