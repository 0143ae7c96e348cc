/** Checks of stored endpoints: whether their secrets can be decrypted, and their headers are sent. */
import { SEALED_COLUMNS, secretAad } from "../delivery/endpoints/secrets.ts";
import { headersNotSent } from "../../lib/http/endpoint_headers.ts";
import { type Sealer, SealError } from "../../lib/runtime/seal.ts";
import type { Kv } from "../../lib/store/kv.ts";
import { endpointKeys, type EndpointRow } from "../../lib/store/rows/endpoints.ts";
import { sourceKeys } from "../../lib/store/rows/sources.ts";
import { openSecrets } from "../delivery/endpoints/source_cache.ts";
import { failed, type Finding, ok, warning } from "./finding.ts";

const ROTATE = "Run it to its end: pylota-webhooks secrets rotate-master.";

/** Endpoints that are not deleted. */
export async function liveEndpoints(kv: Kv): Promise<EndpointRow[]> {
  const rows: EndpointRow[] = [];
  for await (const { value } of kv.list({ prefix: endpointKeys.endpoints() })) {
    if (value.deleted_at === null) rows.push(value);
  }
  return rows;
}

/** Decrypts the secrets of one endpoint after another, and keeps only counts. */
export class SealCheck {
  #values = 0;
  #underOldKey = 0;
  #faults = 0;

  /** @param rotating whether PM_MASTER_KEY_NEXT is set */
  constructor(readonly sealer: Pick<Sealer, "open" | "isCurrent">, readonly rotating: boolean) {}

  /** One finding for each value that cannot be decrypted. */
  async check(row: EndpointRow): Promise<Finding[]> {
    const findings: Finding[] = [];
    for (const column of SEALED_COLUMNS) {
      const sealed = row[column];
      if (typeof sealed !== "string") continue;
      this.#values++;
      if (!this.sealer.isCurrent(sealed)) this.#underOldKey++;
      try {
        await this.sealer.open(sealed, secretAad(column, row.id));
      } catch (error) {
        if (!(error instanceof SealError)) throw error;
        this.#faults++;
        findings.push(failed(
          "sealed values",
          `${column} of ${row.id} cannot be decrypted: ${error.code}`,
          column === "auth_enc" || column === "url_enc"
            ? "Set PM_MASTER_KEY to the key that encrypted it, or set the endpoint's " +
              `${column === "url_enc" ? "URL" : "auth"} again: pylota-webhooks endpoints update ID.`
            : "Set PM_MASTER_KEY to the key that encrypted it, or give the endpoint a new secret: " +
              "pylota-webhooks endpoints rotate ID --overlap-hours 0.",
        ));
      }
    }
    return findings;
  }

  /** One finding for each source that cannot be decrypted. */
  async *checkSources(kv: Kv): AsyncGenerator<Finding> {
    for await (const { value: row } of kv.list({ prefix: sourceKeys.sources() })) {
      this.#values++;
      if (!this.sealer.isCurrent(row.secrets_enc)) this.#underOldKey++;
      if (await openSecrets(this.sealer, row) !== null) continue;
      this.#faults++;
      const mend = "Set PM_MASTER_KEY to the key that encrypted them, or replace both: " +
        "pylota-webhooks sources rotate-url ID --overlap-hours 0, then sources update ID --secret-file FILE.";
      yield failed("sealed values", `the URL and secrets of ${row.id} cannot be decrypted`, mend);
    }
  }

  /** About all endpoints and sources that were checked. */
  summary(): Finding[] {
    const findings: Finding[] = [], values = this.#values;
    if (this.#faults === 0) {
      const found = values === 0
        ? "no encrypted secrets are stored yet"
        : `${values} encrypted secret${values === 1 ? "" : "s"} can be decrypted`;
      findings.push(ok("sealed values", found));
    }
    if (this.rotating && this.#underOldKey > 0) {
      findings.push(warning("master key", `${this.#underOldKey} values are still under the old one`, ROTATE));
    } else if (this.rotating) {
      const mend = "Give PM_MASTER_KEY its value, unset PM_MASTER_KEY_NEXT and restart the services.";
      findings.push(warning("master key", "everything is encrypted with PM_MASTER_KEY_NEXT", mend));
    }
    return findings;
  }
}

/** One warning for each endpoint with stored headers that are not sent. */
export const checkHeaders = (rows: readonly EndpointRow[]): Finding[] =>
  rows.flatMap((row) => {
    const { id } = row, names = headersNotSent(row);
    return names.length === 0 ? [] : warning(
      "headers",
      `${id} has headers that are not sent: ${names.join(", ")}`,
      "A receiver could take them for those of its proxy or of the delivery. Set the endpoint's headers again " +
        "(PATCH headers), without these or under other names.",
    );
  });
