import type { Break } from "../page.ts";

export const BREAKS: readonly Break[] = [
  {
    promise: "an endpoint receives the types that it names",
    was: "events.includes(type) || ",
    is: "",
  },
  {
    promise: "a changed subscription counts from the next event on, in every instance",
    was: "if (versionstamp === revision) return;",
    is: "return;",
  },
  {
    promise: "… with `*` every type, later ones, too",
    was: 'events[0] === "*" || ',
    is: "",
  },
  {
    promise: "… with `order.*` every type of that family, later ones, too",
    was: " || events.some((name) => isFamily(name) && isOf(name, type))",
    is: "",
  },
  {
    promise: "… and of identities only those that it names",
    was: "!endpoint.identity_ids.includes(event.identity)",
    is: "endpoint.identity_ids.length === 0",
  },
  {
    promise: "no endpoint receives an event outside its scope (S1)",
    was: "event.tenant === endpoint.tenant_id && ",
    is: "",
  },
  {
    promise: "a partner sees its tenants only, by fan-out and replay",
    was: "return event.partner === endpoint.partner_id;",
    is: "return event.partner !== null;",
  },
  {
    promise: "`webhook.disabled` reaches the platform's endpoints and those of the partner",
    was: "tenant: row.tenant_id, partner,",
    is: "tenant: row.tenant_id, partner: null,",
  },
  {
    promise: "… never one of a tenant",
    was: ' && event.type !== "webhook.disabled"',
    is: "",
  },
  {
    promise: "… and never the endpoint that it is about",
    was: 'if (event.about === endpoint.id) return "about_itself";',
    is: "",
  },
  {
    promise: "`endpoint.*` events also reach the other endpoints of the tenant",
    was: 'event.type !== "webhook.disabled"',
    is: "event.about === null",
  },
  {
    promise: "an endpoint made after the event gets it through replay only",
    was: " && target.row.created_at <= event.at",
    is: "",
  },
  {
    promise: "`identity.deleted` carries the identity, so that filters on it match",
    was: 'await tell(tx, "identity.deleted", data, row.identity_id as IdentityId);',
    is: 'await tell(tx, "identity.deleted", data);',
  },
  {
    promise: "the Notifier is told of new mail and changes no delivery",
    was: "inbox.busy ??= drain(event.tenant, inbox);",
    is: "throw new Error(`nobody takes ${event.type}`);",
  },
  {
    promise: "… only with a preference on",
    was: ' || wanted.mode === "off"',
    is: "",
  },
  {
    promise: "… a released mail counts when it is released",
    was: '"message.released", ',
    is: "",
  },
  {
    promise: "… mail that is gone from the inbox by then is not told of",
    was: "!mail.flags.some((flag) => OUT_OF_SIGHT.has(flag))",
    is: "true",
  },
  {
    promise: "… with the filter `needs_reply`, a mail waits 5 minutes for its triage",
    was: "export const TRIAGE_HOLD_MS = 5 * MINUTE_MS;",
    is: "export const TRIAGE_HOLD_MS = 0;",
  },
  {
    promise: "… a preference that was set in another instance counts within a minute",
    was: "const PREF_CACHE_MS = 60 * SECOND_MS;",
    is: "const PREF_CACHE_MS = 3_600 * SECOND_MS;",
  },
  {
    promise: "… and never of a mail that is parsed again",
    was: "if (data.reprocessed === true) return null;",
    is: "",
  },
  {
    promise: "`PM_NOTIFICATIONS=off`",
    was: "if (settings.notifications) notifier.take(event);",
    is: "notifier.take(event);",
  },
  {
    promise: "a partner is told of each event of its tenants, changed policies included",
    was: "partner: tenant.partner_id,",
    is: "partner: null,",
  },
  {
    promise: "a tenant's `member.*` and `billing.*` events: its endpoints, its partner's, the platform's",
    was: "{ type, tenant, partner, data }",
    is: "{ type, tenant, partner: null, data }",
  },
  {
    promise: "endpoints of a partner or the platform name any type that a tenant can register",
    was: "new Set(others.filter((name) => mayBeCustom(name, catalogue)))",
    is: "new Set<string>()",
  },
  {
    promise: "… but a slip in a built-in type is refused",
    was: " && !misspells(name, builtIn)",
    is: "",
  },
  {
    promise: "… and can be replayed by time to the partner's, also about one of its own",
    was: "if (event.tenant === null && event.partner === null) continue;",
    is: "if (event.tenant === null) continue;",
  },
  {
    promise: "… and mail that did not reach it is in the log, by event and tenant",
    was: "tenant_id: event.tenant,",
    is: "",
  },
  {
    promise: "… several mails are one notification: 2 minutes after the last, 10 after the first at most",
    was: "Math.min(last_at! + QUIET_MS, first_at + LONGEST_WAIT_MS)",
    is: "last_at! + QUIET_MS",
  },
  {
    promise: "… which says how many of them need a reply",
    was: 'mail.triage?.needs_reply ?? mail.flags.includes("needs_reply")',
    is: "false",
  },
];
