/**
 * The last segment of a source's URL: its ULID, by which one read finds it, and 128 random bits. Some providers sign
 * neither a time nor their id and type headers, so the URL is a secret too.
 *
 *   /in/01K6H0Q2V9ZC3M5N7P9R1S3T5V_4f0c9a…
 */
import { Buffer } from "node:buffer";
import { parseId, PREFIX, type SourceId } from "../../../lib/ids.ts";
import type { Random } from "../../../lib/runtime/ports.ts";

export const SOURCE_PATH = "/in/";
const RANDOM_BYTES = 16;

export const newToken = (id: SourceId, random: Random): string =>
  `${id.slice(PREFIX.source.length + 1)}_${Buffer.from(random.bytes(RANDOM_BYTES)).toString("hex")}`;

export const sourceIdOf = (token: string): SourceId | null =>
  parseId("source", `${PREFIX.source}_${token.split("_", 1)[0]}`);
