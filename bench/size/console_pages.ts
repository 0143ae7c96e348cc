/** The pages that `bench size` and `bench console` time, below `/console`. */

const below = (base: string, paths: readonly string[]): string[] => paths.map((path) => base + path);
const STATUSES: readonly string[] = [
  "",
  ...below("?status=", ["delivered", "pending", "retrying", "failed"]),
];

export const PORTAL_PAGES: readonly string[] = [
  ...below("/{tenant}", [
    "/endpoints",
    "/endpoints/new",
    "/event-types/view/{type}",
    "/email-alerts",
    "/verify",
    "/attempts",
  ]),
  ...below("/{tenant}/events", [...STATUSES, "?q=order-7"]),
  ...below("/endpoints/{endpoint}", [
    ...STATUSES,
    "?range=month",
    "/activity",
    "/attempts",
    "/settings",
    "/settings/advanced",
    "/history",
    "/test",
    "/resend",
    "/cancel",
  ]),
  "/events/{event}",
  "/help",
];

export const CONSOLE_PAGES: readonly string[] = [
  ...PORTAL_PAGES,
  ...["/{tenant}", "/platform"].flatMap((scope) =>
    below(scope, ["", "?range=month", "/activity", "/event-types", "/portal", "/keys", "/audit"])
  ),
  ...below("/platform/events", [...STATUSES, "/rejected"]),
  ...below("/platform/endpoints", ["", "?state=failing", "?q=hooks77", "/new"]),
  "/{tenant}/settings",
  "/find?q=hooks77&match=id",
  "/find?q=nobody&match=id",
  "/platform/attempts",
  "/tenants",
  "/tenants?q=77",
  "/system",
  "/platform/team",
  "/platform/audit?actor=nobody",
  "/platform/event-types/edit/{type}",
  "/platform/event-types/delete/{type}",
];
