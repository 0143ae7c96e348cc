/** The manual's files. */
import { filesIn, ROOT } from "../../../tools/test/project_files.ts";

/** Relative to the project's root, such as `docs/guides/portal.md`. */
export const manualFiles = (): string[] =>
  filesIn(ROOT, "docs/").filter((file) =>
    file.endsWith(".md") && !/^docs\/(decisions|contributing)\//.test(file)
  );
