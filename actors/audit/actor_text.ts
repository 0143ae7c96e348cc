/** Names an actor for people. Pure. */
import type { ActorShown } from "./actor.ts";

/** An actor in a few words. The application chooses the names of portal users, so these are always marked. */
export function actorText({ type, id, name, email, level, link_created_by: creator }: ActorShown): string {
  switch (type) {
    case "person":
      return name ?? email ?? "An operator";
    case "key":
      return name ?? (level === null ? "Deleted key" : `${level === "identity" ? "An" : "A"} ${level} key`);
    case "portal": {
      if (creator?.type === "person") return `Portal link of ${creator.name ?? "an operator"}`;
      const user = name ?? email ?? id;
      return user === null ? "Customer portal" : `Portal user ${user}`;
    }
    case "command":
      return "Server or command line";
    case "outbox":
      return "Outbox relay";
    case "service":
      return "The service";
  }
}
