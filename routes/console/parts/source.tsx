/** What other pages show of a source. */
import { holds } from "../../../actors/accounts/model/reach.ts";
import type { Html, Visitor } from "../table.ts";

export const seesSources = ({ key, portal }: Visitor): boolean =>
  !portal && key.level === "platform" && holds(key, "webhooks:read");

export const sourcePath = (id: string): string => `/console/sources/${id}`;

export const sourceLink = (visitor: Visitor, { id, name }: { id: string; name: string }): Html =>
  seesSources(visitor) ? <a class="link break" href={sourcePath(id)}>{name}</a> : name;
