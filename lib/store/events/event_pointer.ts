/**
 * The row of an idempotency key whose request created one event. Together with the body of a repeat it gives the first
 * response, also after retention has removed the event. This is a stored format.
 *
 *   fingerprint (8 bytes)   event's ULID (16)   tenant's ULID (16 or 0)   sequence (0 to 7, least significant first)
 */
import { type EventKey, PREFIX, readUlid, type TenantId, ULID_BYTES, writeUlid } from "../../ids.ts";

export interface EventPointer {
  /** Of the request, in hex. Only its start is stored: a keyed hash cannot be searched for collisions. */
  fingerprint: string;
  event: EventKey;
  /** Null: the tenant is the key's scope. */
  tenant: TenantId | null;
  /** 0: the event has no owner. */
  sequence: number;
}

export const EVENT_AT = 8;
const TENANT_AT = EVENT_AT + ULID_BYTES, SEQUENCE_AT = TENANT_AT + ULID_BYTES;

export function encodePointer({ fingerprint, event, tenant, sequence }: EventPointer): Uint8Array {
  const digits: number[] = [];
  for (let rest = sequence; rest > 0; rest = Math.floor(rest / 256)) digits.push(rest % 256);
  const bytes = new Uint8Array((tenant === null ? TENANT_AT : SEQUENCE_AT) + digits.length);
  for (let i = 0; i < EVENT_AT; i++) bytes[i] = parseInt(fingerprint.slice(2 * i, 2 * i + 2), 16);
  writeUlid(event, bytes, EVENT_AT);
  if (tenant !== null) writeUlid(tenant, bytes, TENANT_AT);
  bytes.set(digits, bytes.length - digits.length);
  return bytes;
}

export function decodePointer(bytes: Uint8Array): EventPointer {
  const hasTenant = bytes.length >= SEQUENCE_AT;
  return {
    fingerprint: bytes.subarray(0, EVENT_AT).toHex(),
    event: readUlid(bytes, EVENT_AT) as EventKey,
    tenant: hasTenant ? `${PREFIX.tenant}_${readUlid(bytes, TENANT_AT)}` as TenantId : null,
    sequence: bytes.subarray(hasTenant ? SEQUENCE_AT : TENANT_AT).reduceRight(
      (sum, digit) => sum * 256 + digit,
      0,
    ),
  };
}
