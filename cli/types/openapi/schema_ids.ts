/** Finds the schema file that has an `$id`. Published schemas often refer to each other by it, and not by a path. */
import { readdir, realpath } from "node:fs/promises";
import { dirname, join, sep } from "node:path";
import { Place } from "../../../actors/event_types/openapi/place.ts";
import { baseUri, referenceFault } from "../../../actors/event_types/openapi/resolver.ts";
import { Refused } from "../../command.ts";
import { exactCanonical } from "../../files/exact_numbers.ts";
import { readDocuments } from "../../files/read_documents.ts";
import { readText } from "../../files/read_file.ts";

/** A document in a home folder must not make the command read the whole disk. */
const MAX_SEARCHED_ENTRIES = 50_000;
const SCHEMA_FILE = /\.(json|ya?ml)$/i;
const SKIPPED_FOLDER = /^(\.|node_modules$)/;

interface Identified {
  path: string;
  /** Null: the file is not UTF-8, so its `$id` is unknown. */
  uri: string | null;
  content: string;
}

export class SchemaIds {
  /** By folder: the schemas in it and below it. */
  readonly #found = new Map<string, Promise<Identified[]>>();
  #searchedEntries = 0;

  /**
   * Searches the folder of the reference, and then each one above it up to the document's. So where `v1/` and `v2/` have
   * a schema with the same `$id`, each gets its own.
   * @returns the file's real path, or null
   * @throws WebhookFault if files with different contents have the id, or if a file that may have it is not UTF-8
   */
  async find(uri: string, ref: string, nearFolder: string, documentFolder: string): Promise<string | null> {
    const top = await realpath(documentFolder), folders = [await realpath(nearFolder)];
    while (folders.at(-1)!.startsWith(top + sep)) folders.push(dirname(folders.at(-1)!));
    for (const folder of new Set([...folders, top])) {
      const schemas = await this.#below(folder);
      const [first, ...others] = schemas.filter((one) => one.uri === uri);
      if (first === undefined) {
        const unread = schemas.find((one) => one.uri === null);
        if (unread === undefined) continue;
        throw referenceFault(
          ref,
          `may be the $id of ${unread.path}, whose encoding is not UTF-8: save it as UTF-8`,
        );
      }
      const other = others.find(({ content }) => content !== first.content);
      if (other === undefined) return first.path;
      throw referenceFault(ref, `is the $id of both ${first.path} and ${other.path}: name one by its path`);
    }
    if (this.#searchedEntries <= MAX_SEARCHED_ENTRIES) return null;
    throw referenceFault(
      ref,
      `names no file, and ${top} is too large to search for that $id: name the file's path`,
    );
  }

  #below(folder: string): Promise<Identified[]> {
    if (!this.#found.has(folder)) this.#found.set(folder, this.#search(folder));
    return this.#found.get(folder)!;
  }

  /** It follows no symbolic link, so it stays below the folder. */
  async #search(folder: string): Promise<Identified[]> {
    const found: Identified[] = [];
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      if (++this.#searchedEntries > MAX_SEARCHED_ENTRIES) break;
      const path = join(folder, entry.name);
      if (entry.isDirectory() && !SKIPPED_FOLDER.test(entry.name)) found.push(...await this.#below(path));
      else if (entry.isFile() && SCHEMA_FILE.test(entry.name)) found.push(...await identified(path));
    }
    return found;
  }
}

/** None if the file is unreadable or has no `$id`. Nothing has referred to it, so that is no fault. */
async function identified(path: string): Promise<Identified[]> {
  try {
    if (!(await readText(path)).includes("$id")) return [];
    const schema = new Place((await readDocuments(path)).documents[0], path);
    if (schema.text("$id") === undefined) return [];
    return [{ path, uri: baseUri(schema), content: exactCanonical(schema.value) }];
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    return error.code === "invalid_encoding" ? [{ path, uri: null, content: "" }] : [];
  }
}
