/** Schemas that the rows of Svix's API share. */
import * as z from "zod";
import { tenantRef } from "../../../lib/json/id_schemas.ts";
import { type Metadata, metadataInput } from "../../../lib/metadata.ts";
import type { TenantRow } from "../../../lib/store/rows/tenants.ts";
import { svixIdOf } from "../../../lib/svix/ids.ts";

const UID = /^[A-Za-z0-9\-_.]{1,256}$/;

/** A caller's own id of an application, an endpoint or a message. */
export const uid: z.ZodString = z.string().regex(
  UID,
  "must be 1 to 256 letters, digits, dots, hyphens or underscores",
);

/** An `external_id` as a uid. Ours allow more characters, and such an id is not shown. */
export const uidShown = (id: string | undefined): string | null =>
  id !== undefined && UID.test(id) ? id : null;

/** A name or a description. Svix refuses only the first nine control characters. */
export const freeText = (max: number): z.ZodString =>
  z.string().max(max, { abort: true })
    // deno-lint-ignore no-control-regex -- they are what it refuses
    .regex(/^[^\x00-\x08]*$/, "must not contain the control characters U+0000 to U+0008");

export const metadata: z.ZodType<Metadata> = metadataInput;

/** An application in a path: its id in either form, or its uid. */
export const appRef: typeof tenantRef = tenantRef;

export const appIdOf = (tenant: Pick<TenantRow, "id" | "svix_id">): string =>
  tenant.svix_id ?? svixIdOf("app", tenant.id);

/** A boolean in a query, in any case. */
export const queryFlag = (absent: boolean): z.ZodType<boolean, string | undefined> =>
  z.string().regex(/^(true|false)$/i, "must be true or false").optional()
    .transform((text) => text === undefined ? absent : text.toLowerCase() === "true");

/** A list in a query, repeated or joined by commas. */
export const queryList: z.ZodType<string[] | undefined, string | undefined> = z.string().optional()
  .transform((text) => text?.split(",").filter((item) => item !== ""));
