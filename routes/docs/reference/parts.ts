/**
 * Sorts the routes into the pages of the reference. The operations of `/openapi-webhooks.json` are sorted by their names
 * and tags in that document, and every other route by its tag in the full document. Pure.
 */
import type { OpenApi } from "../../api/openapi/document.ts";
import { isWebhookApi } from "../../api/openapi/for_generators.ts";
import { operationNames } from "../../api/openapi/names.ts";
import type { Operation } from "./examples.ts";

interface PartRule {
  /** The end of the page's path. */
  name: string;
  title: string;
  /** The guide that explains the topic. */
  guide?: string;
  /** Operations that lead the page in this order, whatever their tag. */
  first?: readonly string[];
  tags: readonly string[];
}

export interface Part extends PartRule {
  operations: Operation[];
}

/** In the order in which a new user needs them. A tag that is not here gets a page of its own. */
const RULES: readonly PartRule[] = [
  {
    name: "events",
    title: "Events",
    guide: "guides/produce-events",
    first: ["sendEvent", "sendEvents", "getEvent", "listEvents", "searchEvents", "getEventTrace"],
    tags: ["Events", "RejectedEvents"],
  },
  {
    name: "webhooks",
    title: "Endpoints",
    guide: "guides/endpoints",
    first: [
      "createEndpoint",
      "listEndpoints",
      "getEndpoint",
      "updateEndpoint",
      "deleteEndpoint",
      "testEndpoint",
    ],
    tags: ["Endpoints"],
  },
  {
    name: "event-types",
    title: "Event types",
    guide: "guides/event-types",
    tags: ["EventTypes", "PayloadVersions"],
  },
  {
    name: "tenants",
    title: "Tenants",
    guide: "guides/tenants",
    first: ["putTenant"],
    tags: ["Tenants", "Usage"],
  },
  {
    name: "portal",
    title: "Customer portal",
    guide: "guides/portal",
    tags: ["PortalLinks", "Branding", "PortalOptions"],
  },
  { name: "sources", title: "Sources", guide: "guides/sources", tags: ["Sources"] },
  { name: "attempts", title: "Attempts", guide: "guides/deliveries", tags: ["Attempts"] },
  {
    name: "resend",
    title: "Resend and cancel",
    guide: "operate/outages",
    first: [
      "resendEvents",
      "getResend",
      "cancelDeliveries",
      "redeliverAttempt",
      "replayEvents",
      "retryEndpointNow",
      "getEndpointOrder",
      "skipEvent",
    ],
    tags: ["Recoveries"],
  },
  {
    name: "transformations",
    title: "Transformations",
    guide: "guides/transformations",
    tags: ["Transformations"],
  },
  { name: "email-alerts", title: "E-mail alerts", guide: "guides/email-alerts", tags: ["AlertRecipients"] },
  { name: "outboxes", title: "Outboxes", guide: "guides/postgres", tags: ["Outboxes", "outboxes"] },
  { name: "keys", title: "API keys", guide: "operate/team", tags: ["ApiKeys", "SignIns"] },
  { name: "partners", title: "Partners", tags: ["Partners"] },
  { name: "audit-events", title: "Audit log", guide: "operate/audit", tags: ["AuditEvents"] },
  {
    name: "service",
    title: "Service",
    guide: "operate/monitoring",
    tags: ["Service", "DeadLetters", "platform", "metrics"],
  },
  { name: "config", title: "Configuration", guide: "operate/config", tags: ["config"] },
  { name: "import-records", title: "Import records", guide: "guides/svix-import", tags: ["import-records"] },
  { name: "downloads", title: "Downloads", tags: ["openapi.json", "packages", "docs"] },
  { name: "requests", title: "Erasures and exports", tags: ["erasure-requests", "exports"] },
];

export function partsOf({ paths }: OpenApi): Part[] {
  const parts: Part[] = RULES.map((rule) => ({ ...rule, operations: [] }));
  for (const [path, methods] of Object.entries(paths)) {
    for (const [method, spec] of Object.entries(methods)) {
      const operation: Operation = { method: method.toUpperCase(), path, spec };
      const { id, tag } = namesOf(operation);
      let part = parts.find(({ first }) => first?.includes(id)) ??
        parts.find(({ tags }) => tags.includes(tag));
      if (part === undefined) {
        const title = wordsOf(tag), name = title.toLowerCase().replace(/[^a-z]/g, "-");
        parts.push(part = { name, title, tags: [tag], operations: [] });
      }
      part.operations.push(operation);
    }
  }
  for (const { operations, first = [] } of parts) {
    const rank = (operation: Operation): number => {
      const index = first.indexOf(namesOf(operation).id);
      return index < 0 ? first.length : index;
    };
    operations.sort((a, b) => rank(a) - rank(b));
  }
  return parts.filter(({ operations }) => operations.length > 0);
}

const namesOf = (operation: Operation): { id: string; tag: string } =>
  isWebhookApi(operation)
    ? operationNames(operation)
    : { id: operation.spec.operationId, tag: operation.spec.tags[0] };

/** Null for a route outside the webhook API. */
export const titleOf = (operation: Operation): string | null =>
  isWebhookApi(operation) ? wordsOf(namesOf(operation).id).replace(/ for all$/, " for all tenants") : null;

/** `rotateApiKey` → `Rotate API key` */
const wordsOf = (name: string): string =>
  name[0]!.toUpperCase() + name.slice(1).replace(/-|(?=[A-Z])/g, " ").toLowerCase().replace(" api ", " API ");
