/** The routes of API keys and the audit log. */
import { type ConsoleRow, get, post } from "../../table.ts";
import { auditPage, exportAudit } from "../audit/page.tsx";
import { revokeKeyPage, rotateKeyPage } from "./change.tsx";
import { createKeyPage } from "./create.tsx";
import { keyListPage } from "./list.tsx";

export const keyRows: readonly ConsoleRow[] = [
  ...[get, post].flatMap((row) => [
    row("/keys/{key_id}/rotate", "keys:manage", rotateKeyPage),
    row("/keys/{key_id}/revoke", "keys:manage", revokeKeyPage),
  ]),
  get("/{scope}/keys", "keys:manage", keyListPage),
  get("/{scope}/keys/new", "keys:manage", createKeyPage),
  post("/{scope}/keys/new", "keys:manage", createKeyPage),
  get("/{scope}/audit", "audit:read", auditPage),
  get("/{scope}/audit/export", "audit:read", exportAudit),
];
