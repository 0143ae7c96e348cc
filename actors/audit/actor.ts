/** Who acted: the form that is stored, and what each viewer may see of it. Pure. */
import * as z from "zod";
import { parseId } from "../../lib/ids.ts";
import type { Write } from "../../lib/store/kv.ts";
import { type Actor, actor } from "../../lib/store/rows/audit.ts";
import { keyLevel, type KeyRow, type MarkedChange } from "../../lib/store/rows/control.ts";
import { maskText } from "./mask.ts";

/** A key has this while its request runs under an idempotency key. It gives the row that joins the change's commit. */
export const CHANGE_MARKER: unique symbol = Symbol("change marker");

type ActingKey =
  & { id: string; [CHANGE_MARKER]?: (change: MarkedChange) => Write }
  & Partial<Pick<KeyRow, "name" | "level" | "email" | "actor">>;

/** A key, a person or a portal session that acts as one, or a `Principal`. Null: a command on the machine itself. */
export type By = ActingKey & { key?: ActingKey } | null;

/** Marks the change of a request that runs under an idempotency key, so that a repeat does not make it again. */
export function markerWrites(by: By, change: MarkedChange): Write[] {
  const marker = by?.[CHANGE_MARKER];
  return marker === undefined ? [] : [marker(change)];
}

const MAX_NAME_CHARS = 256;

/** An id alone gives the actor of a row that stores none. */
export function actorOf(by: By): Actor {
  if (by === null) return { type: "command" };
  const { id, name, level, email, actor } = by.key ?? by;
  if (id === "outbox") return { type: "outbox" };
  if (parseId("portalLink", id) !== null) return actor ?? { type: "portal" };
  const named = { id, ...name && { name: maskText(name).slice(0, MAX_NAME_CHARS).toWellFormed() } };
  return parseId("person", id) === null
    ? { type: "key", ...named, ...level && { level } }
    : { type: "person", ...named, ...email && { email } };
}

const directActorShown = z.object({
  type: actor.shape.type,
  id: z.string().nullable().meta({ description: "For `portal`: the application's own id of its user." }),
  name: z.string().nullable().meta({ description: "Null: unknown, or hidden from the calling key." }),
  email: z.string().nullable(),
  level: keyLevel.nullable().meta({ description: "Of a key." }),
});

export const actorShown = directActorShown.extend({
  link_created_by: directActorShown.optional().meta({ description: "For `portal`: who created the link." }),
});
export type ActorShown = z.infer<typeof actorShown>;

type Viewer = Pick<KeyRow, "id" | "level">;

function mayName({ type, level = "platform" }: Actor, viewer: Viewer): boolean {
  if (type === "portal") return viewer.level !== "identity";
  // Operators name a tenant's keys, too, so the portal shows the name of no key.
  if (parseId("portalLink", viewer.id) !== null) return false;
  return keyLevel.options.indexOf(viewer.level) <= keyLevel.options.indexOf(level);
}

/**
 * Nobody learns the name or address of an actor above their own level, and people are at the platform's.
 * @param viewer one who reaches what the actor has changed. Null hides every name.
 */
export function showActor(actor: Actor, viewer: Viewer | null): ActorShown {
  const { type, level = null, link_created_by: creator } = actor;
  const isNamed = viewer !== null && mayName(actor, viewer);
  return {
    type,
    id: (isNamed || type === "key") && actor.id || null,
    name: isNamed && actor.name || null,
    email: isNamed && actor.email || null,
    level,
    ...creator && { link_created_by: showActor(creator, viewer) },
  };
}
