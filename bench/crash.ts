/** Preloaded into each benchmark. Deno exits with 1 after an uncaught error, but here 1 means a regression. */

/** A refusal of ours, or one of `parseArgs`, is printed without its stack. */
function exitAfter(error: Error & { code?: unknown }): never {
  const isRefusal = error.message?.startsWith("Cannot ") && error.name === "Error" ||
    String(error.code).startsWith("ERR_PARSE_ARGS_");
  console.error(isRefusal ? error.message : error);
  Deno.exit(2);
}

addEventListener("error", ({ error }) => exitAfter(error));
addEventListener("unhandledrejection", ({ reason }) => exitAfter(reason));
