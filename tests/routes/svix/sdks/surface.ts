/**
 * Finds out what an installed SDK of Svix can send and read, by calling each of its methods. Its arguments are proxies
 * that have every property, so each request has every field and query name that the SDK knows. Nothing is sent.
 */
import type { Json } from "../../api/support.ts";

export interface Operation {
  method: string;
  /** With `x` for each parameter. */
  path: string;
  query: string[];
  /** Dotted paths, such as `application.uid`. */
  body: string[];
  /** The fields of the response's model. Those of a list's rows begin with `data.`. */
  response: string[];
}

/** It serves as a list, as a text and as an object with any property. */
function anything(): Json {
  return new Proxy(["x"], {
    get(list, name) {
      if (name === Symbol.toPrimitive || name === "toJSON") return () => "x";
      if (name === "length" || name === "join" || name === "0") return list[name];
      return name === "map" ? (convert: Json) => [convert(anything())] : anything();
    },
  });
}

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null;

function pathsIn(value: unknown, prefix = ""): string[] {
  if (Array.isArray(value)) return pathsIn(value[0], prefix);
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap((
    [name, inner],
  ) => [prefix + name, ...pathsIn(inner, `${prefix}${name}.`)]);
}

/** The methods of a client's resources, such as `endpoint.create` and `endpoint.transformation.get`. */
function* methodsOf(resource: Json): Generator<(...args: unknown[]) => unknown> {
  const prototype = Object.getPrototypeOf(resource);
  if (prototype === Object.prototype) return;
  const names = new Set([...Object.keys(resource), ...Object.getOwnPropertyNames(prototype)]);
  for (const name of names.difference(new Set(["constructor"]))) {
    const member = resource[name];
    if (typeof member === "function") yield member.bind(resource);
    else if (isObject(member)) yield* methodsOf(member);
  }
}

/** More than any method has parameters. */
const ARGUMENTS = 6;

/** @param Svix the client class of a version that takes a `fetch` */
export async function operationsOf(Svix: Json): Promise<Operation[]> {
  const operations: Operation[] = [];
  const fetch = (url: URL, { method, body }: { method: string; body?: string }): Promise<Response> => {
    operations.push({
      method,
      path: url.pathname,
      query: [...url.searchParams.keys()],
      body: pathsIn(JSON.parse(body ?? "null")),
      response: [],
    });
    return Promise.resolve(Response.json({ data: [{}] }));
  };
  for (
    const call of methodsOf(
      new Svix("token", { serverUrl: "https://svix.example.com", fetch, numRetries: 0 }),
    )
  ) {
    const before = operations.length;
    try {
      const result = await call(...Array.from({ length: ARGUMENTS }, anything));
      if (operations.length > before) operations.at(-1)!.response = pathsIn(result);
    } catch {
      // A model that is a union takes no proxy. The tests check that each route that concerns them was called.
    }
  }
  return operations;
}
