#!/usr/bin/env node
// The package's command. From Node 24.15 on it runs in this process; on an older Node the launcher runs it on Deno.
"use strict";
const { existsSync, statSync } = require("fs");
const { join } = require("path");
const process = require("process");
const { pathToFileURL } = require("url");

const [major, minor] = process.versions.node.split(".").map(Number);
const supported = major > 24 || (major === 24 && minor >= 15);
const dist = join(__dirname, "..", "dist");
const entry = join(dist, "bundle", supported ? "node" : "launcher", "main.js");
/** The service has loaded its code by then. Node itself writes the cache only when the process exits. */
const FLUSH_CACHE_MS = 3000;

if (process.versions.bun !== undefined) {
  refuse(
    "Bun is not supported, because it cannot read the store's format. Run the command with Node 26 or later.",
  );
} else if (major < 18) {
  refuse(`Node ${process.versions.node} is too old. Install Node 26 or later.`);
} else if (!existsSync(entry)) {
  refuse(
    "the package was not built. In a clone, run: npm run prepare. " +
      "From a git URL, install it again with scripts allowed, or install the tarball.",
  );
} else {
  if (supported && ["serve", "dev"].includes(process.argv[2])) useCompileCache();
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
