/** A temporary file for a `NAME_FILE`, which a test rewrites to rotate its secret. */
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

export interface SecretFile extends Disposable {
  path: string;
  write(content: string | Uint8Array): void;
}

export function secretFile(content: string): SecretFile {
  const folder = mkdtempSync(`${tmpdir()}/pm-secret-`), path = `${folder}/secret`;
  writeFileSync(path, content);
  return {
    path,
    write: (next) => writeFileSync(path, next),
    [Symbol.dispose]: () => rmSync(folder, { recursive: true }),
  };
}
