/** Reads types from files that a test writes. */
import assert from "node:assert/strict";
import { dirname } from "node:path";
import { Line, Refused } from "../../../cli/command.ts";
import type { BodyKind } from "../../../cli/types/openapi/webhooks.ts";
import { readTypes } from "../../../cli/types/read_types.ts";
import type { ProcessHost } from "../../../service/host.ts";
import { inFolder } from "../../support/folder.ts";

/** By path. The first is the one that is read. An object is written as JSON. */
export type Files = Record<string, string | Uint8Array | object>;

export async function read(files: Files, body?: BodyKind): ReturnType<typeof readTypes> {
  let result!: Awaited<ReturnType<typeof readTypes>>;
  await inFolder(async (folder) => {
    for (const [name, content] of Object.entries(files)) {
      const text = typeof content === "string" ? content : JSON.stringify(content);
      await Deno.mkdir(dirname(`${folder}/${name}`), { recursive: true });
      await Deno.writeFile(
        `${folder}/${name}`,
        content instanceof Uint8Array ? content : new TextEncoder().encode(text),
      );
    }
    result = await readTypes(
      `${folder}/${Object.keys(files)[0]}`,
      new Line({ body }, [], { env: () => ({}) } as ProcessHost),
    );
  });
  return result;
}

/** The message with which the files are refused. */
export async function refusalOf(files: Files, body?: BodyKind): Promise<string> {
  const error = await read(files, body).then(() => "it was accepted", (error) => error);
  assert.ok(error instanceof Refused, String(error));
  return error.message;
}
