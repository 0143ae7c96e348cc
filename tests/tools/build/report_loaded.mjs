/** A preload for Node. At the exit it writes which files and which of Node's own modules were loaded. */
import { writeSync } from "node:fs";
import { registerHooks } from "node:module";
import process from "node:process";
import { isMainThread } from "node:worker_threads";

const urls = [];
if (isMainThread) {
  registerHooks({
    load(url, context, next) {
      if (url.startsWith("file:")) urls.push(url);
      return next(url, context);
    },
  });
  process.on("exit", () => {
    const hasUndici = process.moduleLoadList.some((name) => name.includes("undici"));
    writeSync(2, `\nloaded: ${JSON.stringify({ urls, hasUndici })}\n`);
  });
}
