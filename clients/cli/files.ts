/** The files of the npm package `pylota-cli`, as text. */
import license from "../../LICENSE" with { type: "text" };
import readme from "./README.md" with { type: "text" };
import listen from "./listen.js" with { type: "text" };
import manifest from "./package.json" with { type: "text" };
import pylota from "./pylota.js" with { type: "text" };
import receiver from "./receiver.js" with { type: "text" };
import service from "./service.js" with { type: "text" };
import settings from "./settings.js" with { type: "text" };
import text from "./text.js" with { type: "text" };

export const files: Record<string, string> = {
  "LICENSE": license,
  "README.md": readme,
  "listen.js": listen,
  "package.json": manifest,
  "pylota.js": pylota,
  "receiver.js": receiver,
  "service.js": service,
  "settings.js": settings,
  "text.js": text,
};
