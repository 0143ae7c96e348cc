/**
 * The registered types as this isolate knows them: compiled schemas, and the names of each scope.
 *
 * A type for many tenants is here once, and a tenant without types of its own costs two small reads a while. A
 * change shows at once in this isolate, and within 30 s in others. No commit checks these reads, so appending an
 * event takes one check an owner.
 */
import { ApiError, type FieldError, invalidRequest } from "../../lib/errors.ts";
import { readingMs } from "../../lib/json/large.ts";
import { type CompiledSchema, compileSchemaInPieces } from "../../lib/json_schema/compile.ts";
import { SECOND_MS } from "../../lib/limits.ts";
import { type Lru, makeLru } from "../../lib/lru.ts";
import { type Budget, untimed } from "../../lib/runtime/budget.ts";
import { Cache, isUnexpired, MAX_ENTRIES } from "../../lib/runtime/cache.ts";
import { readType, type TypeEntry, type TypeSummary } from "../../lib/store/events/type_row.ts";
import { ENDPOINT_CACHE_MS } from "../../lib/store/rows/endpoints.ts";
import { eventKeys } from "../../lib/store/rows/events.ts";
import { type ScopeName, scopeNamed } from "../../lib/store/rows/tenants.ts";
import { CACHE_BYTES, capacityOf, fitted, isMemoryTight, type MemoryDeps } from "../../lib/memory.ts";
import { KeyedMutex } from "../../lib/runtime/keyed_mutex.ts";
import { type ListDeps, sourcesOf, typeRows } from "./seen_types.ts";
import { isPublic } from "./labels.ts";
import { versionsOf } from "./documented.ts";

export interface Compiled {
  schema: CompiledSchema;
  /** Of the schema's text. Its compiled form takes memory in proportion. */
  chars: number;
  versionstamp: string;
  whose: ScopeName;
  /** The names in the type's `schemas`. */
  versions: readonly string[];
}

interface Names {
  all: Set<string>;
  /** Those that are archived or behind a feature flag. */
  withheld: Set<string>;
}

type Loaded = Compiled & { until: number };

/** The schemas that stay compiled, in characters of their texts. */
export const MAX_LOADED_CHARS = 12_000_000;
/** What the smallest schema counts as. */
const MIN_CHARS = 3_000;
const MAX_ABSENT = 50_000;
const NAMES_CACHE_MS = 5 * SECOND_MS;

/** A value of `enum` or `const` stays in memory, and may have three characters. */
const BYTES_PER_CHAR = 8;
const BYTES_PER_NAME = 50;

const charsOf = ({ chars }: Compiled): number => Math.max(chars, MIN_CHARS);
/** What a compiled schema takes in memory, roughly. */
export const compiledBytes = ({ schema, chars }: Pick<Compiled, "schema" | "chars">): number =>
  schema.bytes + BYTES_PER_CHAR * chars;
const namesBytes = ({ all }: Names): number =>
  all.values().reduce((sum, name) => sum + BYTES_PER_NAME + name.length, 0);

export class TypeCache {
  /** By scope and name. An expired one is compiled again only if its row has changed. */
  readonly #loaded: Lru<string, Loaded>;
  /** What is being compiled, by scope and name. Other requests wait for it. */
  readonly #compiling = new Map<string, Promise<unknown>>();
  /** What a scope has no type of, and until when nobody looks again. */
  readonly #absent: Lru<string, number>;
  /** Whose types a tenant sees. The tenant itself is not among them while it has none. */
  readonly #sources: Cache<ScopeName, ScopeName[]>;
  readonly #names: Cache<ScopeName, Names>;
  readonly #oneAtATime = new KeyedMutex();

  constructor(readonly d: ListDeps & MemoryDeps & { now(): number }) {
    const [max, sizeOf = charsOf] = capacityOf(d, MAX_LOADED_CHARS, CACHE_BYTES.schemas, compiledBytes);
    this.#loaded = makeLru<string, Loaded>(max, sizeOf);
    this.#absent = makeLru(fitted(MAX_ABSENT, d));
    this.#sources = new Cache(d.now, ENDPOINT_CACHE_MS, fitted(MAX_ENTRIES, d));
    this.#names = new Cache(
      d.now,
      NAMES_CACHE_MS,
      ...capacityOf(d, MAX_ENTRIES, CACHE_BYTES.typeNames, namesBytes),
    );
  }

  /** The type as a scope sees it. */
  async find(seer: ScopeName, name: string, budget: Budget): Promise<Compiled | null> {
    let early: Promise<unknown>[] = [];
    const all = await this.#sources.get(seer, () => {
      // Nobody has asked lately. One round trip then brings the type, too, wherever it most often is.
      early = [seer, "platform" as const].map((whose) => this.#load(whose, name, budget).catch(() => {}));
      return this.#findSources(seer);
    });
    if (early.length > 0) await Promise.all(early);
    for (const whose of all) {
      const hit = this.#loaded.get(idOf(whose, name));
      if (hit !== undefined && isUnexpired(hit.until, this.d.now(), ENDPOINT_CACHE_MS)) return hit;
      const type = await this.#load(whose, name, budget);
      if (type !== null) return type;
    }
    return null;
  }

  /** The type's schema of one payload version. Without one, that version accepts any data. */
  async findVersion(
    seer: ScopeName,
    name: string,
    version: string,
    budget: Budget,
  ): Promise<Compiled | null> {
    const type = await this.find(seer, name, budget);
    // A change of the type gives its versions new ids.
    return type &&
      await this.#load(
        type.whose,
        name,
        budget,
        `${idOf(type.whose, name)} ${version} ${type.versionstamp}`,
        version,
      );
  }

  /** Begins to read whose types a scope sees, unless that is cached. The cache handles a failure. */
  prefetch(seer: ScopeName): void {
    this.#sources.get(seer, () => this.#findSources(seer));
  }

  /** Looks again, past what was found absent: another isolate may have registered the type since. */
  async findNow(seer: ScopeName, name: string, budget: Budget): Promise<Compiled | null> {
    for (const whose of await this.#sources.get(seer, () => this.#findSources(seer))) {
      this.#absent.delete(idOf(whose, name));
    }
    this.#sources.delete(seer);
    return await this.find(seer, name, budget);
  }

  /** The names of a scope's own types. Whoever registers or deletes one updates the set. */
  async namesOf(whose: ScopeName): Promise<Set<string>> {
    return (await this.#listed(whose)).all;
  }

  /** Those of them that may be suggested to anybody. */
  async publicNamesOf(whose: ScopeName): Promise<Set<string>> {
    const { all, withheld } = await this.#listed(whose);
    return withheld.size === 0 ? all : all.difference(withheld);
  }

  /** After a commit of this isolate. */
  registered(whose: ScopeName, name: string, type: Omit<Compiled, "whose">): void {
    this.#keep(idOf(whose, name), { ...type, whose });
    this.#absent.delete(idOf(whose, name));
    this.#sources.delete(whose);
  }

  /** After a commit of this isolate. */
  async deleted(whose: ScopeName, name: string): Promise<void> {
    this.#loaded.delete(idOf(whose, name));
    const { all, withheld } = await this.#listed(whose);
    all.delete(name);
    withheld.delete(name);
  }

  /** After a commit of this isolate. */
  async labelled(whose: ScopeName, type: TypeSummary): Promise<void> {
    const { withheld } = await this.#listed(whose);
    if (isPublic(type)) withheld.delete(type.name);
    else withheld.add(type.name);
  }

  #listed(whose: ScopeName): Promise<Names> {
    return this.#names.get(whose, async () => {
      const all = new Set<string>(), withheld = new Set<string>();
      for await (const { value } of typeRows(this.d, { prefix: eventKeys.eventTypes(whose) })) {
        all.add(value.name);
        if (!isPublic(value)) withheld.add(value.name);
      }
      return { all, withheld };
    });
  }

  async #findSources(whose: ScopeName): Promise<ScopeName[]> {
    const own = this.d.kv.list({ prefix: eventKeys.eventTypes(whose) }, { limit: 1 }).next();
    const [all, { done }] = await Promise.all([sourcesOf(this.d.kv, scopeNamed(whose)), own]);
    return done ? all.slice(1) : all;
  }

  async #load(
    whose: ScopeName,
    name: string,
    budget: Budget,
    id: string = idOf(whose, name),
    version?: string,
  ): Promise<Compiled | null> {
    const hit = this.#loaded.get(id);
    if (hit !== undefined && isUnexpired(hit.until, this.d.now(), ENDPOINT_CACHE_MS)) return hit;
    if (hit === undefined && isUnexpired(this.#absent.get(id) ?? 0, this.d.now(), ENDPOINT_CACHE_MS)) {
      return null;
    }
    const entry = await this.d.kv.get(eventKeys.eventType(whose, name));
    if (entry.value === null) {
      if (this.#loaded.get(id) === hit) this.#loaded.delete(id);
      this.#absent.set(id, this.d.now() + ENDPOINT_CACHE_MS);
      return null;
    }
    // If the other request runs out of its budget, this one tries with its own.
    while (this.#compiling.has(id)) await this.#compiling.get(id);
    const known = this.#loaded.get(id);
    if (known?.versionstamp === entry.versionstamp) return this.#keep(id, known);
    const compile = (): Promise<Compiled | null> => this.#compile(whose, entry, budget, version);
    // Each may take megabytes. A scope's large schemas must not hold up another scope's small ones (F1).
    const line = entry.value.chunks === undefined ? whose : "large";
    const compiling = isMemoryTight(this.d) ? this.#oneAtATime.run(line, compile) : compile();
    const compiled = compiling.then((type) => type && this.#keep(id, type, hit));
    this.#compiling.set(id, compiled.catch(() => {}).then(() => this.#compiling.delete(id)));
    return await compiled;
  }

  async #compile(
    whose: ScopeName,
    entry: TypeEntry,
    budget: Budget,
    version?: string,
  ): Promise<Compiled | null> {
    const type = await readType(this.d.kv, whose, entry);
    if (type === null) return null;
    // The event that happens to come first does not pay for this.
    const { run } = untimed(budget);
    const schemas = new Map(
      type.schemasText === "null"
        ? []
        : await run(readingMs(type.schemasText.length), () => versionsOf(type)),
    );
    const schemaText = version === undefined ? type.schemaText : schemas.get(version) ?? "{}";
    const schema = await compileSchemaInPieces(
      await run(readingMs(schemaText.length), () => JSON.parse(schemaText)),
      run,
    );
    if ("errors" in schema) {
      throw version === undefined ? unusable(type.name) : unusableVersion(type.name, version, schema.errors);
    }
    // A name that is cut out of the text would keep all of the text in memory.
    const versions = structuredClone([...schemas.keys()]);
    return { schema, chars: schemaText.length, versionstamp: entry.versionstamp, whose, versions };
  }

  /** @param outdated what was here before `type` was read. It yields to an older version too: a failover lost it. */
  #keep(id: string, type: Compiled, outdated?: Loaded): Compiled {
    const here = this.#loaded.get(id);
    // A read that started before a change in this isolate must not bring the old schema back.
    if (here !== undefined && here !== outdated && here.versionstamp > type.versionstamp) return here;
    this.#loaded.set(id, { ...type, until: this.d.now() + ENDPOINT_CACHE_MS });
    return type;
  }
}

const idOf = (whose: ScopeName, name: string): string => `${whose} ${name}`;

export const tooSlow = (path: string, type: string): ApiError =>
  invalidRequest(
    [{ path, message: `takes too long to check with the schema of ${type}` }],
    "Send a smaller request, or simplify the schema: with maxLength beside each pattern, and fewer choices.",
  );

/** For a row from a time when more schemas were allowed. */
const unusable = (name: string): ApiError =>
  new ApiError("internal_error", `Cannot use the schema of ${name}.`, "Register the type again.");

/** @param error of the compiler, whose path begins with `schema` */
export const inSchemas = (version: string, { path, message }: FieldError): FieldError => ({
  path: path.replace(/^schema/, `schemas.${version}`),
  message,
});

export const unusableVersion = (type: string, version: string, errors: FieldError[]): ApiError =>
  invalidRequest(
    errors.map((error) => inSchemas(version, error)),
    `Correct the schema that the type ${type} has for the payload version ${version}.`,
  );
