/** The routes of event types. */
import { MAX_BODY_BYTES } from "../../../../lib/limits.ts";
import { type ConsoleRow, get, post } from "../../table.ts";
import { changeType } from "./actions.tsx";
import { deleteTypePage } from "./delete.tsx";
import { createTypePage, editTypePage } from "./form.tsx";
import { typesPage } from "./page.tsx";

/** The form of an event type: the largest schema and example, indented and URL-encoded. */
const MAX_TYPE_FORM_BYTES = 4 * MAX_BODY_BYTES;

export const eventTypeRows: readonly ConsoleRow[] = [
  get("/{scope}/event-types", "events:read", typesPage),
  get("/{scope}/event-types/view/{name}", "events:read", typesPage),
  post("/{scope}/event-types/view/{name}", "events:write", changeType),
  ...[get, post].flatMap((row) => [
    row("/{scope}/event-types/new", "events:write", createTypePage),
    row("/{scope}/event-types/edit/{name}", "events:write", editTypePage),
  ]).map((row) => ({ ...row, maxFormBytes: MAX_TYPE_FORM_BYTES })),
  get("/{scope}/event-types/delete/{name}", "events:write", deleteTypePage),
];
