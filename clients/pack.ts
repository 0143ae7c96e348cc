/**
 * Makes packages that `npm install URL` and `pip install URL` take. In come files by their paths. Out come bytes,
 * the same for the same files.
 */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { Gzip, gzipSync, zipSync } from "fflate";

/** Paths such as `index.js`, with their text. */
export type Files = Readonly<Record<string, string>>;

type Bytes = Uint8Array<ArrayBuffer>;

const GZIP_OPTIONS = { mtime: 0, level: 9 } as const;
const STEP_BYTES = 65_536;
const TAR_BLOCK = 512;
/** Unix seconds. npm gives every file of a package this time, for some tools take none from before 1980. */
const TAR_TIME_S = 499_162_500;
/** The first moment that a zip can name. It has no time zone. */
const ZIP_TIME = new Date(1980, 0, 1);

/** An npm package: a compressed tar of `package/{path}`. */
export const tgz = (files: Files): Bytes => gzipSync(tarOf(files), GZIP_OPTIONS) as Bytes;

/** The same for a large package. @param turn lets the event loop run (L1) */
export async function tgzInSteps(files: Files, turn: () => Promise<void>): Promise<Bytes> {
  const tar = tarOf(files), parts: Uint8Array[] = [];
  const gzip = new Gzip(GZIP_OPTIONS, (part) => parts.push(part));
  for (let at = 0; at < tar.length; at += STEP_BYTES) {
    await turn();
    gzip.push(tar.subarray(at, at + STEP_BYTES), at + STEP_BYTES >= tar.length);
  }
  return Buffer.concat(parts);
}

function tarOf(files: Files): Uint8Array {
  const parts: Uint8Array[] = [];
  for (const [path, text] of sorted(files)) {
    const body = Buffer.from(text);
    parts.push(
      tarHeader(`package/${path}`, body.length),
      body,
      new Uint8Array(-body.length & (TAR_BLOCK - 1)),
    );
  }
  parts.push(new Uint8Array(2 * TAR_BLOCK)); // the end of the archive
  return Buffer.concat(parts);
}

/** The block in front of a file (POSIX ustar): numbers are octal text. */
function tarHeader(path: string, size: number): Uint8Array {
  if (Buffer.byteLength(path) > 100) throw new TypeError(`${path} is too long for a package`);
  const block = Buffer.alloc(TAR_BLOCK);
  const octal = (value: number, digits: number) => value.toString(8).padStart(digits, "0") + "\0";
  block.write(path, 0);
  block.write(octal(0o644, 7) + octal(0, 7) + octal(0, 7) + octal(size, 11) + octal(TAR_TIME_S, 11), 100);
  block.write(" ".repeat(8) + "0", 148); // the sum counts its own field as spaces
  block.write("ustar\x0000", 257);
  const sum = block.reduce((total, byte) => total + byte, 0);
  block.write(octal(sum, 6) + " ", 148);
  return block;
}

export interface WheelAbout {
  name: string;
  version: string;
  /** One line. */
  summary: string;
  /** Such as `>=3.11`. */
  python: string;
  /** Optional dependencies: a requirement by the name of its extra. */
  extras?: Readonly<Record<string, string>>;
  /** Markdown. */
  readme: string;
}

/** A Python wheel (PEP 427): a zip of the files, of what they are, and of their hashes. */
export function wheel(about: WheelAbout, files: Files): Bytes {
  const info = `${about.name}-${about.version}.dist-info`;
  const all: Files = {
    ...files,
    [`${info}/METADATA`]: metadata(about),
    [`${info}/WHEEL`]: "Wheel-Version: 1.0\nGenerator: pylota\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
  };
  const record = sorted(all).map(([path, text]) => {
    const hash = createHash("sha256").update(text).digest("base64url");
    return `${path},sha256=${hash},${Buffer.byteLength(text)}\n`;
  });
  record.push(`${info}/RECORD,,\n`);
  const entries = [...sorted(all), [`${info}/RECORD`, record.join("")] as const];
  const zipped = Object.fromEntries(entries.map(([path, text]) => [path, new TextEncoder().encode(text)]));
  return zipSync(zipped, { mtime: ZIP_TIME, level: 9 }) as Bytes;
}

const metadata = ({ name, version, summary, python, extras = {}, readme }: WheelAbout): string =>
  `Metadata-Version: 2.1
Name: ${name}
Version: ${version}
Summary: ${summary}
License: Apache-2.0
Requires-Python: ${python}
${Object.entries(extras).map(extraLines).join("")}Description-Content-Type: text/markdown

${readme}`;

const extraLines = ([name, requirement]: [string, string]): string =>
  `Provides-Extra: ${name}\nRequires-Dist: ${requirement}; extra == "${name}"\n`;

const sorted = (files: Files): [path: string, text: string][] =>
  Object.entries(files).sort(([a], [b]) => a < b ? -1 : 1);
