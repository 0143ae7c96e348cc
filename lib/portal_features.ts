/** The features that an operator can withhold from the portal. An endpoint setting names its feature in its traits. */
export const PORTAL_FEATURES = {
  resend: { label: "Resend", hint: "One event or many" },
  export: { label: "Export", hint: "Events and attempts as files" },
  email_alerts: { label: "E-mail alerts", hint: "Who is told of incidents" },
  filters: { label: "Filters", hint: "By payload or channel" },
  transformations: { label: "Transformations", hint: "Code that changes the request" },
  authentication: { label: "Authentication", hint: "Passwords, OAuth2, mutual TLS" },
  headers: { label: "Custom headers", hint: "Sent with each request" },
  delivery_settings: { label: "Delivery settings", hint: "Rate limit, ordering, retries" },
  request_format: { label: "Request format", hint: "Body, Svix headers, more signatures" },
};

export type PortalFeature = keyof typeof PORTAL_FEATURES;
export const FEATURE_NAMES = Object.keys(PORTAL_FEATURES) as PortalFeature[];
