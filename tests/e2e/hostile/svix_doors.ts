/** Doors of `/api/v1` that are more than one text field: its lists and maps, documents and queries. */
import type { Route } from "../../../routes/server/table.ts";
import { svixRequest } from "../../routes/svix/support/requests.ts";
import { ask } from "./attacker.ts";
import type { Door } from "./doors.ts";
import { MAX_TEXT } from "./recipe.ts";
import { textFieldsOf, withValue } from "./texts.ts";
import type { World } from "./world.ts";

const PLACEHOLDER = "the collection";
/** What fits the head of a request. */
const MAX_QUERY_CHARS = 15_000;

/** What the parameters of a path name in the attacker's tenant. */
export function svixNamesOf({ victim: { ids } }: World): Record<string, string> {
  const { tenant_id, webhook_id: endpoint_id, event_id: msg_id, delivery_id: attempt_id } = ids;
  const names = { tenant_id, app_id: tenant_id, endpoint_id, msg_id, attempt_id };
  return { ...names as Record<string, string>, task_id: "qtask_1", name: "hostile.svix" };
}

/** The JSON of a list or a map that fills a request with this item. A recipe cannot write distinct names. */
function filledWith(item: string, isList: boolean): string {
  const count = Math.floor(MAX_TEXT / (item.length + (isList ? 1 : 9)));
  if (isList) return `[${Array(count).fill(item).join()}]`;
  return `{${Array.from({ length: count }, (_, i) => `"x${i.toString(36)}":${item}`).join()}}`;
}

/** One door for each name of a list or map in a body, whose text is the JSON of an item. And one for queries. */
export function collectionDoors(routes: readonly Route[]): Door[] {
  const rows = routes.filter(({ dialect }) => dialect), doors = new Map<string, Door>();
  for (const { row, steps } of rows.flatMap(textFieldsOf)) {
    // The schema of headers counts them before it says that they are a map.
    const at = steps.join() === "headers" ? 1 : steps.findIndex((step) => step === "0" || step === "x-any");
    if (at === -1) continue;
    // Rows that share a schema share a door.
    const place = steps.slice(0, at),
      name = `items of ${row.path.split("/").findLast(isResource)} ${place.join(".")}`;
    if (doors.has(name)) continue;
    doors.set(name, {
      name,
      send(text, world) {
        const { method, path, body } = svixRequest(row, svixNamesOf(world), Date.now());
        const json = JSON.stringify(withValue(body, place, PLACEHOLDER));
        return ask(
          world,
          method,
          path,
          json.replace(`"${PLACEHOLDER}"`, () => filledWith(text, steps[at] === "0")),
        );
      },
    });
  }
  const query: Door["send"] = async (text, world) => {
    for (const row of rows.filter(({ method, query }) => method === "GET" && Object.keys(query).length > 0)) {
      const { path } = svixRequest(row, svixNamesOf(world), Date.now());
      await ask(world, "GET", `${path}?${text.slice(0, MAX_QUERY_CHARS)}`);
    }
  };
  return [...doors.values(), { name: "query of /api/v1", send: query }];
}

const isResource = (part: string): boolean => !part.startsWith("{");
