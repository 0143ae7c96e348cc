/** Checks endpoints' own TLS settings: expiry, and whether this host can use them. */
import { tlsWarnings } from "../accounts/endpoints/credentials/tls_warnings.ts";
import { USES_FETCH } from "../../lib/http/without_identities.ts";
import type { EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { failed, type Finding, warning } from "./finding.ts";

const FIX_FOR_FETCH =
  "Unset PM_HTTP_TRANSPORT, or remove the settings: pylota-webhooks endpoints update ID --unset tls.";
const FIXES: Record<string, string> = {
  "tls": "Remove the settings: pylota-webhooks endpoints update ID --unset tls.",
  "tls.client_certificate": "Replace it: pylota-webhooks endpoints update ID --client-certificate FILE.",
  "tls.ca": "Replace it: pylota-webhooks endpoints update ID --ca FILE.",
};

/** @param now Unix ms @param whyNoTls as `GuardedHttp` has it */
export const checkCertificates = (rows: readonly EndpointRow[], now: number, whyNoTls?: string): Finding[] =>
  rows.flatMap((row) =>
    tlsWarnings(row, now, whyNoTls).map(({ path, message, isAcute }) =>
      (isAcute && row.enabled ? failed : warning)(
        "certificates",
        `${row.id}: ${path} ${message}`,
        (path === "tls" && whyNoTls === USES_FETCH ? FIX_FOR_FETCH : FIXES[path]!).replace(
          " ID ",
          ` ${row.id} `,
        ),
      )
    )
  );
