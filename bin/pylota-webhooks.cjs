#!/usr/bin/env node
// The package's command. It is CommonJS, so that a Node that is too old for the bundle can still say so.
"use strict";
const { existsSync, statSync } = require("fs");
const { join } = require("path");
const process = require("process");
const { pathToFileURL } = require("url");

const MIN_MAJOR = 26;
const dist = join(__dirname, "..", "dist");
const entry = join(dist, "bundle", "node", "main.js");
/** The service has loaded its code by then. Node itself writes the cache only when the process exits. */
const FLUSH_CACHE_MS = 3000;

if (process.versions.bun !== undefined) {
  refuse(
    `Bun is not supported, because it cannot read the store's format. Run the command with Node ${MIN_MAJOR} or later.`,
  );
} else if (parseInt(process.versions.node) < MIN_MAJOR) {
  refuse(
    `Node ${process.versions.node} is too old. Put Node ${MIN_MAJOR} or later first on the PATH, ` +
      `or start the command with it: /path/to/node ${__filename}`,
  );
} else if (!existsSync(entry)) {
  refuse(
    "the package was not built. In a clone, run: npm run prepare. " +
      "From a git URL, install it again with scripts allowed, or install the tarball.",
  );
} else {
  if (["serve", "dev"].includes(process.argv[2])) useCompileCache();
  import(pathToFileURL(entry).href);
}

/**
 * Keeps V8's compiled code inside the package, so only those who can change the code can change its cache. Another user,
 * such as root, would leave files that the owner cannot upgrade.
 */
function useCompileCache() {
  const { constants, enableCompileCache, flushCompileCache } = require("module");
  const isOwner = process.getuid === undefined || process.getuid() === statSync(entry).uid;
  if (process.env.NODE_COMPILE_CACHE) {
    const { status, message } = enableCompileCache();
    if (status === constants.compileCacheStatus.FAILED) {
      console.error(`Ignoring NODE_COMPILE_CACHE: ${message}.`);
    }
  } else if (isOwner) enableCompileCache(join(dist, "cache"));
  // deno-lint-ignore layers/effects -- this file runs before the ports are loaded
  setTimeout(flushCompileCache, FLUSH_CACHE_MS).unref();
}

/** @param {string} why */
function refuse(why) {
  console.error(`pylota-webhooks: Cannot start: ${why}`);
  process.exitCode = 1;
}
