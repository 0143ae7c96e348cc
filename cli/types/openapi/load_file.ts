/**
 * Loads the files that the `$ref`s of a document name, by their path or by their `$id`. What a reference reaches is
 * published in the catalogue, so a file must be below the document's folder or the working folder.
 */
import { realpath, stat } from "node:fs/promises";
import { dirname, isAbsolute, relative, resolve, sep } from "node:path";
import { Place } from "../../../actors/event_types/openapi/place.ts";
import { type LoadFile, referenceFault } from "../../../actors/event_types/openapi/resolver.ts";
import type { FieldError } from "../../../lib/errors.ts";
import { percentDecoded } from "../../../lib/text/text.ts";
import { Refused } from "../../command.ts";
import { isRefusedInTypes, lossWarning, readDocuments } from "../../files/read_documents.ts";
import { SchemaIds } from "./schema_ids.ts";

const URL_START = /^([a-z][a-z\d+.-]+:|\/\/)/i;

/** @param warnings gets the values of each file that YAML cuts off */
export function fileLoader(main: Place, warnings: FieldError[]): LoadFile {
  const files = new Map<string, Promise<Place>>(), ids = new SchemaIds();
  return async (from, { address, uri, ref }) => {
    const isUrl = URL_START.test(address);
    const named = isUrl ? null : await existingFile(resolve(dirname(from.file), percentDecoded(address)));
    const path = named ?? await ids.find(uri, ref, dirname(from.file), dirname(main.file));
    if (path === null) {
      throw referenceFault(
        ref,
        isUrl
          ? "is a URL, and none is fetched: save its target beside the document, with that $id"
          : "names a file that does not exist, and no schema beside the document has that $id",
      );
    }
    if (path === await realpath(main.file).catch(() => null)) return main;
    const folders = await Promise.all([dirname(main.file), "."].map((folder) => realpath(folder)));
    if (!folders.some((folder) => isBelow(folder, path))) {
      throw referenceFault(ref, "names a file outside the document's folder and the working folder");
    }
    if (!files.has(path)) files.set(path, load(path, ref, warnings));
    return await files.get(path)!;
  };
}

/** Its real path. Null for a folder too. */
async function existingFile(path: string): Promise<string | null> {
  const found = await stat(path).catch(() => null);
  return found?.isFile() ? await realpath(path) : null;
}

async function load(path: string, ref: string, warnings: FieldError[]): Promise<Place> {
  const { documents, text, losses } = await readDocuments(path).catch((error) => {
    throw error instanceof Refused ? referenceFault(ref, `cannot be used. ${error.message}`) : error;
  });
  if (documents.length > 1) throw referenceFault(ref, "names a file with several YAML documents");
  for (const loss of losses) {
    const warning = lossWarning(loss, text), place = `${path}, ${warning.path}`;
    if (isRefusedInTypes(loss)) throw referenceFault(ref, `cannot be used. ${place} ${loss.message}`);
    warnings.push({ ...warning, path: place });
  }
  return new Place(documents[0], path);
}

function isBelow(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return !isAbsolute(way) && way.split(sep)[0] !== "..";
}
