// @ts-self-types="./routes.d.ts"
/** Every route of the API, by what it is about. Made by `deno task clients` from the route table. */
export const routesOf = ({ call, list }) => ({
  tenants: {
    create: (body, options) => call("POST", ["v1", "tenants"], { body, ...options }),
    list: (query) => list(["v1", "tenants"], query),
    get: (tenant) => call("GET", ["v1", "tenants", tenant]),
    put: (tenant, body) => call("PUT", ["v1", "tenants", tenant], { body }),
    update: (tenant, body) => call("PATCH", ["v1", "tenants", tenant], { body }),
    delete: (tenant) => call("DELETE", ["v1", "tenants", tenant]),
    getDeletion: (deletedTenantId) => call("GET", ["v1", "tenant-deletions", deletedTenantId]),
  },
  partners: {
    create: (body, options) => call("POST", ["v1", "partners"], { body, ...options }),
    list: (query) => list(["v1", "partners"], query),
    get: (partnerId) => call("GET", ["v1", "partners", partnerId]),
    update: (partnerId, body) => call("PATCH", ["v1", "partners", partnerId], { body }),
  },
  keys: {
    create: (body, options) => call("POST", ["v1", "keys"], { body, ...options }),
    list: (query) => list(["v1", "keys"], query),
    get: (keyId) => call("GET", ["v1", "keys", keyId]),
    delete: (keyId) => call("DELETE", ["v1", "keys", keyId]),
    rotate: (keyId, body, options) => call("POST", ["v1", "keys", keyId, "rotate"], { body, ...options }),
  },
  signIns: {
    list: (query) => list(["v1", "sign-ins"], query),
    delete: (operatorId) => call("DELETE", ["v1", "sign-ins", operatorId]),
  },
  webhooks: {
    create: (tenant, body, options) =>
      call("POST", ["v1", "tenants", tenant, "webhooks"], { body, ...options }),
    list: (tenant, query) => list(["v1", "tenants", tenant, "webhooks"], query),
    createForAll: (body, options) => call("POST", ["v1", "webhooks"], { body, ...options }),
    listForAll: (query) => list(["v1", "webhooks"], query),
    get: (webhookId) => call("GET", ["v1", "webhooks", webhookId]),
    update: (webhookId, body) => call("PATCH", ["v1", "webhooks", webhookId], { body }),
    delete: (webhookId) => call("DELETE", ["v1", "webhooks", webhookId]),
    rotateSecret: (webhookId, body, options) =>
      call("POST", ["v1", "webhooks", webhookId, "rotate-secret"], { body, ...options }),
    verify: (webhookId, options) => call("POST", ["v1", "webhooks", webhookId, "verify"], options),
    secret: (webhookId) => call("GET", ["v1", "webhooks", webhookId, "secret"]),
    status: (query) => call("GET", ["v1", "status"], { query }),
    incident: (webhookId) => call("GET", ["v1", "webhooks", webhookId, "incident"]),
    replay: (webhookId, body, options) =>
      call("POST", ["v1", "webhooks", webhookId, "replay"], { body, ...options }),
    cancel: (webhookId, body, options) =>
      call("POST", ["v1", "webhooks", webhookId, "cancellations"], { body, ...options }),
    test: (webhookId, body, options) =>
      call("POST", ["v1", "webhooks", webhookId, "test"], { body, ...options }),
    resend: (webhookId, body, options) =>
      call("POST", ["v1", "webhooks", webhookId, "resend"], { body, ...options }),
    getResend: (webhookId, resendId) => call("GET", ["v1", "webhooks", webhookId, "resends", resendId]),
    retryNow: (webhookId, options) => call("POST", ["v1", "webhooks", webhookId, "retry-now"], options),
    order: (webhookId) => call("GET", ["v1", "webhooks", webhookId, "order"]),
    skip: (webhookId, body, options) =>
      call("POST", ["v1", "webhooks", webhookId, "skip"], { body, ...options }),
    history: (webhookId, query) => list(["v1", "webhooks", webhookId, "history"], query),
  },
  headers: {
    list: (webhookId) => call("GET", ["v1", "webhooks", webhookId, "headers"]),
  },
  deliveries: {
    list: (webhookId, query) => list(["v1", "webhooks", webhookId, "deliveries"], query),
    get: (webhookId, deliveryId) => call("GET", ["v1", "webhooks", webhookId, "deliveries", deliveryId]),
    redeliver: (webhookId, deliveryId, options) =>
      call("POST", ["v1", "webhooks", webhookId, "deliveries", deliveryId, "redeliver"], options),
  },
  recoveries: {
    create: (webhookId, body, options) =>
      call("POST", ["v1", "webhooks", webhookId, "recoveries"], { body, ...options }),
    list: (webhookId, query) => list(["v1", "webhooks", webhookId, "recoveries"], query),
    get: (webhookId, recoveryId) => call("GET", ["v1", "webhooks", webhookId, "recoveries", recoveryId]),
    update: (webhookId, recoveryId, body) =>
      call("PATCH", ["v1", "webhooks", webhookId, "recoveries", recoveryId], { body }),
  },
  transformations: {
    get: (webhookId) => call("GET", ["v1", "webhooks", webhookId, "transformation"]),
    put: (webhookId, body) => call("PUT", ["v1", "webhooks", webhookId, "transformation"], { body }),
    delete: (webhookId) => call("DELETE", ["v1", "webhooks", webhookId, "transformation"]),
    tryOut: (webhookId, body, options) =>
      call("POST", ["v1", "webhooks", webhookId, "transformation", "try"], { body, ...options }),
  },
  events: {
    create: (body, options) => call("POST", ["v1", "events"], { body, ...options }),
    search: (query) => list(["v1", "events"], query),
    createBatch: (body, options) => call("POST", ["v1", "events", "batch"], { body, ...options }),
    get: (eventId) => call("GET", ["v1", "events", eventId]),
    getVersion: (eventId, payloadVersion) =>
      call("GET", ["v1", "events", eventId, "versions", payloadVersion]),
    list: (tenant, query) => list(["v1", "tenants", tenant, "events"], query),
    listen: (query) => call("GET", ["v1", "listen"], { query }),
    trace: (eventId) => call("GET", ["v1", "events", eventId, "trace"]),
    erasePayload: (eventId) => call("DELETE", ["v1", "events", eventId, "payload"]),
  },
  rejectedEvents: {
    list: (query) => list(["v1", "rejected-events"], query),
  },
  usage: {
    list: (query) => list(["v1", "usage"], query),
  },
  owners: {
    erasePayloads: (tenant, body, options) =>
      call("POST", ["v1", "tenants", tenant, "payload-erasures"], { body, ...options }),
    getErasure: (tenant, payloadErasureId) =>
      call("GET", ["v1", "tenants", tenant, "payload-erasures", payloadErasureId]),
    send: (tenant, key, body, options) =>
      call("POST", ["v1", "tenants", tenant, "owners", key, "events"], { body, ...options }),
    sendBatch: (tenant, key, body, options) =>
      call("POST", ["v1", "tenants", tenant, "owners", key, "events", "batch"], { body, ...options }),
  },
  eventTypes: {
    put: (name, body) => call("PUT", ["v1", "event-types", name], { body }),
    update: (name, body) => call("PATCH", ["v1", "event-types", name], { body }),
    delete: (name) => call("DELETE", ["v1", "event-types", name]),
    get: (name) => call("GET", ["v1", "event-types", name]),
    list: (query) => list(["v1", "event-types"], query),
    putForTenant: (tenant, name, body) =>
      call("PUT", ["v1", "tenants", tenant, "event-types", name], { body }),
    updateForTenant: (tenant, name, body) =>
      call("PATCH", ["v1", "tenants", tenant, "event-types", name], { body }),
    deleteForTenant: (tenant, name) => call("DELETE", ["v1", "tenants", tenant, "event-types", name]),
    getForTenant: (tenant, name) => call("GET", ["v1", "tenants", tenant, "event-types", name]),
    listForTenant: (tenant, query) => list(["v1", "tenants", tenant, "event-types"], query),
  },
  outboxes: {
    put: (name, body) => call("PUT", ["v1", "outboxes", name], { body }),
    delete: (name) => call("DELETE", ["v1", "outboxes", name]),
    list: (query) => list(["v1", "outboxes"], query),
  },
  service: {
    get: () => call("GET", ["v1", "service"]),
  },
  platformEvents: {
    create: (tenant, body, options) =>
      call("POST", ["v1", "tenants", tenant, "platform-events"], { body, ...options }),
  },
  auditEvents: {
    list: (query) => list(["v1", "audit-events"], query),
  },
  portalLinks: {
    create: (tenant, body, options) =>
      call("POST", ["v1", "tenants", tenant, "portal-links"], { body, ...options }),
  },
  alertRecipients: {
    list: (webhookId) => call("GET", ["v1", "webhooks", webhookId, "alert-recipients"]),
    create: (webhookId, body, options) =>
      call("POST", ["v1", "webhooks", webhookId, "alert-recipients"], { body, ...options }),
    resend: (webhookId, recipientId, options) =>
      call("POST", ["v1", "webhooks", webhookId, "alert-recipients", recipientId, "resend"], options),
    delete: (webhookId, recipientId) =>
      call("DELETE", ["v1", "webhooks", webhookId, "alert-recipients", recipientId]),
    listForTenant: (tenant) => call("GET", ["v1", "tenants", tenant, "alert-recipients"]),
    createForTenant: (tenant, body, options) =>
      call("POST", ["v1", "tenants", tenant, "alert-recipients"], { body, ...options }),
    resendForTenant: (tenant, recipientId, options) =>
      call("POST", ["v1", "tenants", tenant, "alert-recipients", recipientId, "resend"], options),
    deleteForTenant: (tenant, recipientId) =>
      call("DELETE", ["v1", "tenants", tenant, "alert-recipients", recipientId]),
  },
  branding: {
    put: (body) => call("PUT", ["v1", "branding"], { body }),
    get: () => call("GET", ["v1", "branding"]),
    delete: () => call("DELETE", ["v1", "branding"]),
  },
  payloadVersions: {
    put: (body) => call("PUT", ["v1", "payload-versions"], { body }),
    get: () => call("GET", ["v1", "payload-versions"]),
  },
  sources: {
    create: (tenant, body, options) =>
      call("POST", ["v1", "tenants", tenant, "sources"], { body, ...options }),
    listForTenant: (tenant, query) => list(["v1", "tenants", tenant, "sources"], query),
    list: (query) => list(["v1", "sources"], query),
    get: (sourceId) => call("GET", ["v1", "sources", sourceId]),
    update: (sourceId, body) => call("PATCH", ["v1", "sources", sourceId], { body }),
    delete: (sourceId) => call("DELETE", ["v1", "sources", sourceId]),
    rotateUrl: (sourceId, body, options) =>
      call("POST", ["v1", "sources", sourceId, "rotate-url"], { body, ...options }),
  },
  portalOptions: {
    put: (body) => call("PUT", ["v1", "portal-options"], { body }),
    get: () => call("GET", ["v1", "portal-options"]),
    delete: () => call("DELETE", ["v1", "portal-options"]),
  },
  doctor: {
    run: (body, options) => call("POST", ["v1", "platform", "doctor"], { body, ...options }),
  },
  deadLetters: {
    list: (query) => list(["v1", "platform", "dlq"], query),
    redrive: (deadLetterId, options) =>
      call("POST", ["v1", "platform", "dlq", deadLetterId, "redrive"], options),
    discard: (deadLetterId, options) =>
      call("POST", ["v1", "platform", "dlq", deadLetterId, "discard"], options),
  },
  mail: {
    notificationPreferences: {
      put: (tenant, userId, body) =>
        call("PUT", ["v1", "tenants", tenant, "notification-preferences", userId], { body }),
      list: (tenant, query) => list(["v1", "tenants", tenant, "notification-preferences"], query),
    },
    notifications: {
      list: (tenant, query) => list(["v1", "tenants", tenant, "notifications"], query),
    },
    identities: {
      create: (tenant, body, options) =>
        call("POST", ["v1", "tenants", tenant, "identities"], { body, ...options }),
      list: (tenant, query) => list(["v1", "tenants", tenant, "identities"], query),
      get: (identityId) => call("GET", ["v1", "identities", identityId]),
      update: (identityId, body) => call("PATCH", ["v1", "identities", identityId], { body }),
      delete: (identityId) => call("DELETE", ["v1", "identities", identityId]),
      pause: (identityId, body, options) =>
        call("POST", ["v1", "identities", identityId, "pause"], { body, ...options }),
      resume: (identityId, options) => call("POST", ["v1", "identities", identityId, "resume"], options),
      createEvent: (identityId, body, options) =>
        call("POST", ["v1", "identities", identityId, "events"], { body, ...options }),
    },
    addresses: {
      create: (identityId, body, options) =>
        call("POST", ["v1", "identities", identityId, "addresses"], { body, ...options }),
      activate: (identityId, addressId, options) =>
        call("POST", ["v1", "identities", identityId, "addresses", addressId, "activate"], options),
      retire: (identityId, addressId, options) =>
        call("POST", ["v1", "identities", identityId, "addresses", addressId, "retire"], options),
      promote: (identityId, addressId, body, options) =>
        call("POST", ["v1", "identities", identityId, "addresses", addressId, "promote"], {
          body,
          ...options,
        }),
    },
    messages: {
      create: (identityId, body, options) =>
        call("POST", ["v1", "identities", identityId, "messages"], { body, ...options }),
      list: (identityId, query) => list(["v1", "identities", identityId, "messages"], query),
      get: (identityId, messageId) => call("GET", ["v1", "identities", identityId, "messages", messageId]),
      release: (identityId, messageId, body, options) =>
        call("POST", ["v1", "identities", identityId, "messages", messageId, "release"], {
          body,
          ...options,
        }),
      triage: (identityId, messageId, body, options) =>
        call("POST", ["v1", "identities", identityId, "messages", messageId, "triage"], { body, ...options }),
      reprocess: (identityId, messageId, options) =>
        call("POST", ["v1", "identities", identityId, "messages", messageId, "reprocess"], options),
      addOutcome: (identityId, messageId, body, options) =>
        call("POST", ["v1", "identities", identityId, "messages", messageId, "outcomes"], {
          body,
          ...options,
        }),
    },
    suppressions: {
      create: (identityId, body, options) =>
        call("POST", ["v1", "identities", identityId, "suppressions"], { body, ...options }),
    },
    domains: {
      create: (tenant, body, options) =>
        call("POST", ["v1", "tenants", tenant, "domains"], { body, ...options }),
      list: (tenant, query) => list(["v1", "tenants", tenant, "domains"], query),
      get: (domainId) => call("GET", ["v1", "domains", domainId]),
      delete: (domainId, query) => call("DELETE", ["v1", "domains", domainId], { query }),
      check: (domainId, body, options) =>
        call("POST", ["v1", "domains", domainId, "checks"], { body, ...options }),
    },
    erasureRequests: {
      create: (body, options) => call("POST", ["v1", "erasure-requests"], { body, ...options }),
      get: (erasureRequestId) => call("GET", ["v1", "erasure-requests", erasureRequestId]),
    },
    exports: {
      create: (body, options) => call("POST", ["v1", "exports"], { body, ...options }),
      get: (exportId) => call("GET", ["v1", "exports", exportId]),
      listEvents: (exportId, query) => list(["v1", "exports", exportId, "events"], query),
    },
  },
});
