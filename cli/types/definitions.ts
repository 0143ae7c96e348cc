/** Event types as a file names them: `{ "order.paid": { description, schema, example } }`. */
import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import * as z from "zod";
import { defineType } from "../../actors/outbox/custom_types.ts";
import { catalogue } from "../../actors/owner_kinds.ts";
import { ApiError, type FieldError } from "../../lib/errors.ts";
import { CommandLineError, Refused } from "../command.ts";

export interface Definition {
  description: string;
  schema: unknown;
  example: unknown;
}

export type Definitions = Readonly<Record<string, Definition>>;

const file = z.record(
  z.string(),
  z.strictObject({
    description: z.string().default(""),
    schema: z.union([z.record(z.string(), z.unknown()), z.boolean()]),
    example: z.unknown(),
  }),
);

/** @throws CommandLineError when there is no such file, Refused with every fault of its types. */
export async function readDefinitions(path: string): Promise<Definitions> {
  const text = await readFile(path, "utf8").catch(() => {
    throw new CommandLineError(`the file ${resolve(path)} cannot be read`);
  });
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    throw refused([{ path, message: `is not JSON: ${(error as Error).message}` }]);
  }
  const parsed = file.safeParse(json);
  if (!parsed.success) {
    throw refused(parsed.error.issues.map(({ path, message }) => ({ path: path.join("."), message })));
  }
  const faults = Object.entries(parsed.data).flatMap(([name, definition]) => faultsOf(name, definition));
  if (faults.length > 0) throw refused(faults);
  return parsed.data;
}

/** What the service would refuse, found before anything is sent. */
function faultsOf(name: string, { schema, example }: Definition): FieldError[] {
  try {
    defineType({ name, schema, example: example ?? null }, catalogue);
    return [];
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    const { errors } = error.details as { errors: FieldError[] };
    return errors.map(({ path, message }) => ({ path: `${name}: ${path}`, message }));
  }
}

const refused = (errors: FieldError[]): Refused =>
  new Refused(
    "invalid_types",
    `Cannot use these types:${errors.map(({ path, message }) => `\n  ${path} ${message}`).join("")}`,
    'Correct the file. It holds { "order.paid": { "description": …, "schema": …, "example": … } }.',
    { errors },
  );
