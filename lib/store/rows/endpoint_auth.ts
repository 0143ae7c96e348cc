/** The parts of an endpoint's `auth` and `tls` that are not secret. The row holds them in clear, and responses show them. */
import * as z from "zod";
import { ms } from "./columns.ts";

export const authShown = z.discriminatedUnion("type", [
  z.object({
    type: z.literal("basic"),
    username: z.string().meta({
      description: "`***` where it is the secret: an API key without a password.",
    }),
  }),
  z.object({ type: z.literal("bearer") }),
  z.object({
    type: z.literal("oauth2"),
    token_url: z.string().meta({
      description: "The values of its query are `***` for a key that may only read.",
    }),
    client_id: z.string(),
    scopes: z.array(z.string()),
    audience: z.string().nullable(),
    client_secret: z.null().optional().meta({
      description: "Present only if the client certificate takes the secret's place.",
    }),
    extra_params: z.record(z.string(), z.union([z.string(), z.array(z.string())])).optional().meta({
      description: "Values are `***`, except that of `resource`. Absent: there are none.",
    }),
  }),
]);
export type AuthShown = z.infer<typeof authShown>;

/** `CertificateFacts` */
const certificateFacts = z.object({
  subject: z.string(),
  issuer: z.string(),
  fingerprint: z.string(),
  expires_at: ms,
});

export const tlsSummary = z.object({
  /** New with each change. The `certificatesRow` has the same. */
  revision: z.string(),
  client_certificate: certificateFacts.extend({ excludes_clients: z.literal(true).optional() }).nullable(),
  ca: z.array(certificateFacts).nullable(),
});

/** The certificates of an endpoint's `tls`, as PEM. */
export const certificatesRow = z.object({
  revision: z.string(),
  client_certificate: z.string().nullable(),
  ca: z.string().nullable(),
});
export type CertificatesRow = z.infer<typeof certificatesRow>;

/** An endpoint's OAuth2 token and backoff: JSON of a `TokenState`, sealed. From store version 8 on. */
export const tokenRow = z.object({ sealed: z.string(), saved_at: ms });
export type TokenRow = z.infer<typeof tokenRow>;
