/** A resolver for services in tests and benchmarks. It asks no name server, and so no name leads anywhere. */
import type { Resolver } from "../../lib/runtime/ports.ts";

export const noNames: Resolver = { resolve: () => Promise.resolve({ a: [], aaaa: [] }) };
