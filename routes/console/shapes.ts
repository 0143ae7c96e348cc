/** The API's answers as pages read them. Times are RFC 3339 text. */
import type { FilterWarning } from "../../lib/filter/review/review.ts";
import type { Rotation } from "../../actors/accounts/endpoints/credentials/rotation.ts";

export interface List<T> {
  data: T[];
  next_cursor: string | null;
  warnings?: { path: string; message: string }[];
}

export interface Delivery {
  id: string;
  webhook_id: string;
  event_id: string;
  /** `event_id`: its producer's. */
  event: { id: string; event_id: string | null };
  event_type: string;
  owner_id: string | null;
  attempt: number;
  first_attempt: number;
  early: boolean;
  scheduled_attempts: number;
  status: "succeeded" | "failed" | "dead" | "skipped";
  http_status: number | null;
  error: string | null;
  cause?: string | null | undefined;
  duration_ms: number;
  next_attempt_at: string | null;
  created_at: string;
}

export interface EndpointCreated {
  id: string;
  url: string;
  /** Absent when the same form was sent before: a secret is shown once. */
  secret?: string;
  /** Only of a rotation. */
  rotation?: Rotation["outcome"];
  require_verification: boolean;
  warnings?: FilterWarning[];
}

export interface DeadLetterShown {
  row?: { key: string; state: string; advice: string };
  id: string;
  kind: "fanout" | "deliver";
  webhook_id: string | null;
  events: number;
  error: string;
  created_at: string;
}

export interface TenantShown {
  id: string;
  external_id: string | null;
  partner_id: string | null;
  slug: string;
  name: string;
  storage: { bytes: number; quota_bytes: number | null; full: boolean };
  created_at: string;
}

export interface PartnerShown {
  id: string;
  name: string;
  status: "active" | "suspended";
  created_at: string;
}
