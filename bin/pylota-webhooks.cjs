#!/usr/bin/env node
// The package's command. From Node 24.15 on it runs in this process; on an older Node the launcher runs it on Deno.
"use strict";
const { existsSync } = require("fs");
const { join } = require("path");
const process = require("process");
const { pathToFileURL } = require("url");

const [major, minor] = process.versions.node.split(".").map(Number);
const supported = major > 24 || (major === 24 && minor >= 15);
const entry = join(__dirname, "..", "dist", "bundle", supported ? "node" : "launcher", "main.js");

if (process.versions.bun !== undefined) {
  refuse(
    "Bun is not supported, because it cannot read the store's format. Run the command with Node 24.15 or later.",
  );
} else if (major < 18) {
  refuse(`Node ${process.versions.node} is too old. Install Node 24.15 or later.`);
} else if (!existsSync(entry)) {
  refuse(
    "the package was not built. In a clone, run: npm run prepare. " +
      "From a git URL, install it again with scripts allowed, or install the tarball.",
  );
} else {
  import(pathToFileURL(entry).href);
}

/** @param {string} why */
function refuse(why) {
  console.error(`pylota-webhooks: Cannot start: ${why}`);
  process.exitCode = 1;
}
