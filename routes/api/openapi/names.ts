/**
 * The names that generated clients give to operations and classes. They follow from a route's name in our own clients
 * (`clients/names.ts`), and the tables here hold the exceptions. Programs compile against these names, so a released name
 * never changes. Pure.
 */
import { clientName } from "../../../clients/names.ts";
import { pascalCase } from "../../../lib/json_schema/types/names.ts";
import { hasFields, mapChildren, type Schema } from "./json_schema.ts";

export interface OperationNames {
  /** `rotateEndpointSecret` */
  id: string;
  /** `Endpoints`, the class or module that has the operation. */
  tag: string;
  /** The class of the request's body. */
  request: string;
  /** The class of the response's body. It does not end in `Response`, which oapi-codegen uses itself. */
  result: string;
}

/** Groups whose resource has another name than the path says. */
const RESOURCES: Readonly<Record<string, string>> = {
  webhooks: "Endpoints",
  headers: "Endpoints",
  deliveries: "Attempts",
  failedAttempts: "Attempts",
  keys: "ApiKeys",
  owners: "Events",
  "": "Service",
  doctor: "Service",
};

/** By the name in our own clients, or by the path where they have no method. */
const OPERATIONS: Readonly<Record<string, Partial<OperationNames>>> = {
  "tenants.delete": { result: "TenantDeletion" },
  "tenants.getDeletion": { result: "TenantDeletion" },
  "keys.rotate": { result: "ApiKey" },
  "webhooks.rotateSecret": { result: "Endpoint" },
  "webhooks.secret": { id: "getEndpointSecret", result: "EndpointSecret" },
  "headers.list": { id: "getEndpointHeaders", result: "CustomHeaders" },
  "webhooks.replay": { id: "replayEvents" },
  "webhooks.resend": { id: "resendEvents" },
  "webhooks.getResend": { id: "getResend", result: "ResendProgress" },
  "webhooks.cancel": { id: "cancelDeliveries" },
  "webhooks.test": { result: "Attempt" },
  "webhooks.order": { id: "getEndpointOrder", result: "EndpointOrder" },
  "webhooks.status": { id: "getStatus", result: "StatusReport" },
  "webhooks.incident": { id: "getEndpointIncident" },
  "webhooks.skip": { id: "skipEvent" },
  "webhooks.history": { id: "listEndpointHistory", result: "AuditEventList" },
  "transformations.put": { request: "TransformationInput", result: "TransformationVersion" },
  "transformations.tryOut": { id: "tryTransformation", request: "TransformationInput" },
  "events.create": { id: "sendEvent", request: "EventCreate" },
  "events.createBatch": { id: "sendEvents" },
  "events.search": { id: "searchEvents", result: "EventSummaryList" },
  "events.list": { result: "EventSummaryList" },
  "events.listen": { id: "listen" },
  "events.trace": { id: "getEventTrace", result: "EventTrace" },
  "events.getVersion": { id: "getEventVersion", result: "Event" },
  "payloadVersions.get": { id: "getPayloadVersions", result: "PayloadVersionList" },
  "payloadVersions.put": {
    id: "putPayloadVersions",
    request: "PayloadVersionsPut",
    result: "PayloadVersionList",
  },
  "sources.rotateUrl": { id: "rotateSourceUrl", result: "Source" },
  "owners.send": { id: "sendOwnerEvent", request: "OwnerEventCreate" },
  "owners.sendBatch": { id: "sendOwnerEvents" },
  "owners.erasePayloads": { id: "eraseOwnerPayloads", result: "PayloadErasure" },
  "owners.getErasure": { id: "getPayloadErasure", result: "PayloadErasure" },
  "platformEvents.create": { id: "sendPlatformEvent", tag: "Events" },
  "outboxes.put": { id: "reportOutbox" },
  "service.get": { id: "getServiceIdentity", result: "ServiceIdentity" },
  "alertRecipients.create": { result: "AlertRecipientList" },
  "alertRecipients.resend": { id: "resendAlertConfirmation", result: "AlertRecipientList" },
  "deadLetters.discard": { result: "DeadLetter" },
  "deadLetters.redrive": { result: "DeadLetter" },
  "usage.list": { result: "DailyUsageList" },
  "doctor.run": { id: "runDoctor", result: "DoctorReport" },
  "/v1/export/events": { id: "exportEvents" },
  "/v1/webhooks/{webhook_id}/deliveries/export": { id: "exportAttempts" },
  "/v1/export/failed-attempts": { id: "exportFailedAttempts" },
  "/v1/export/audit-events": { id: "exportAuditEvents" },
  "/health": { id: "getHealth", result: "Health" },
  "/ready": { id: "getReadiness", result: "Readiness" },
};

/** Nested classes by `Parent.field`, where `*` is any parent. Every other one is called `ParentField`. */
const NESTED: Readonly<Record<string, readonly string[]>> = {
  Actor: ["*.created_by", "AuditEvent.actor"],
  Attempt: ["*.attempts"],
  AuthInput: ["EndpointCreate.auth", "EndpointUpdate.auth"],
  BatchResult: ["SendEventsResult.data"],
  Certificate: ["EndpointTls.client_certificate", "EndpointTls.ca"],
  CustomProviderInput: ["SourceCreate.custom"],
  CustomProviderUpdate: ["SourceUpdate.custom"],
  DestinationInput: ["EndpointCreate.destination", "EndpointUpdate.destination"],
  EndpointIncident: ["GetEndpointIncidentResult.incident"],
  ErrorDetail: ["ErrorBody.error", "BatchResult.error"],
  EventCreate: ["SendEventsRequest.events"],
  EventDelivery: ["EventSummary.delivery"],
  EventIds: ["Attempt.event"],
  EventReference: ["*.event"],
  FieldWarning: ["*.warnings"],
  LegacySignatureInput: ["EndpointCreate.legacy_signature", "EndpointUpdate.legacy_signature"],
  Owner: ["*.owner"],
  OwnerEventCreate: ["SendOwnerEventsRequest.events"],
  PolicyInput: ["TenantCreate.policy", "TenantPut.policy", "TenantUpdate.policy"],
  SearchProgress: ["*.search"],
  SharedBody: ["*.stored_with"],
  TlsInput: ["EndpointCreate.tls", "EndpointUpdate.tls"],
  TracedEvent: ["EventTrace.event"],
  TransformationTrial: ["TryTransformationResult.results"],
  VerificationFailure: ["EndpointVerification.failure", "VerifyEndpointResult.failure"],
};
const NESTED_BY_PLACE: ReadonlyMap<string, string> = new Map(
  Object.entries(NESTED).flatMap(([name, places]) => places.map((place) => [place, name])),
);

export function operationNames(row: { method: string; path: string }): OperationNames {
  const { group, method } = clientName(row);
  const [, verb, object, scope = ""] = /^([a-z]*)(.*?)(ForAll|ForTenant)?$/.exec(method)!;
  const given = OPERATIONS[row.path] ?? OPERATIONS[`${group}.${verb}${object}`] ?? {};
  const tag = RESOURCES[group] ?? pascalCase(group), resource = singular(tag);
  const id = given.id ?? `${verb}${verb === "list" ? tag : resource}${object}`;
  const isPlain = given.id === undefined && /^(get|list|create|put|update)$/.test(`${verb}${object}`);
  return {
    tag,
    request: isPlain ? resource + pascalCase(verb!) : `${pascalCase(id)}Request`,
    result: !isPlain ? `${pascalCase(id)}Result` : verb === "list" ? `${resource}List` : resource,
    ...given,
    id: id + scope,
  };
}

/** Gives each object of a body its `x-name`. The variants of one thing share a name, as do the objects of a union. */
export function withNames(schema: Schema, name: string): Schema {
  const named = mapChildren(
    schema,
    (child, field) => withNames(child, field === undefined ? name : nestedName(name, field, child)),
  );
  return hasFields(schema) ? { ...named, "x-name": name } : named;
}

function nestedName(parent: string, field: string, { type }: Schema): string {
  if (field === "data" && parent.endsWith("List")) return parent.slice(0, -"List".length);
  return NESTED_BY_PLACE.get(`${parent}.${field}`) ?? NESTED_BY_PLACE.get(`*.${field}`) ??
    parent + pascalCase(type === "array" ? singular(field) : field);
}

const singular = (plural: string): string =>
  plural.endsWith("Options") ? plural : plural.replace(/ies$/, "y").replace(/(?<=x|ss)es$|s$/, "");
