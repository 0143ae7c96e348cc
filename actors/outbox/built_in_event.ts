/** Appends events of the built-in types. Data that its schema refuses is our fault: it is never sent. */
import type * as z from "zod";
import { invariant } from "../../lib/errors.ts";
import type { EventType } from "../event_types/catalogue.ts";
import type { Appended, NewEvent, Tx } from "./owner.ts";

/** Appends an event to the owner of the transaction. */
export function emit<S extends z.ZodType>(
  tx: Tx,
  type: EventType & { data: S },
  data: z.input<S>,
  about: Pick<NewEvent, "identity" | "message" | "id" | "always"> = {},
): Promise<Appended> {
  invariant(type.data.safeParse(data).success, `O3 (data of ${type.name} fits its schema)`);
  return tx.append({ type: type.name, data, ...about });
}

/** The type that has this name. An unknown name is our fault. */
export function typeNamed(types: readonly EventType[], name: string): EventType {
  const type = types.find((type) => type.name === name);
  invariant(type !== undefined, `O3 (${name} is a built-in type)`);
  return type;
}
