/** The API's answers as pages read them. Times are RFC 3339 text. */
import type { Rotation } from "../../actors/accounts/endpoints/credentials/rotation.ts";

export interface List<T> {
  data: T[];
  next_cursor: string | null;
  warnings?: { path: string; message: string }[];
}

export interface Delivery {
  status?: "succeeded" | "failed" | "dead" | "skipped";
  http_status: number | null;
  error: string | null;
  cause?: string | null | undefined;
}

export interface EndpointCreated {
  id: string;
  /** Absent when the same form was sent before: a secret is shown once. */
  secret?: string;
  /** Only of a rotation. */
  rotation?: Rotation["outcome"];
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
  slug: string;
  name: string;
}

export interface PartnerShown {
  id: string;
  name: string;
  status: "active" | "suspended";
  created_at: string;
}
