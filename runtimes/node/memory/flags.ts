/**
 * Sets V8's flags while the process runs, without voiding the compile cache. V8 rejects code that was compiled under
 * other flags, and ours change with the load. So each module is compiled under the same fixed values.
 *
 * Worker threads need no such care: they get no environment, and so have no compile cache.
 */
import { getCompileCacheDir, registerHooks } from "node:module";
import process from "node:process";
import { setFlagsFromString } from "node:v8";

/** A flag that the operator has given must not be set here, because its value would be lost. */
const WHILE_COMPILING = {
  "allocation-site-pretenuring": true,
  "heap-growing-percent": 0,
  // Under V8's default of 2, loading may double the young generation. But commands share the operator's cache, and
  // compile some modules before any flag is set.
  "semi-space-growth-factor": process.env.NODE_COMPILE_CACHE ? 2 : 1,
};
type Flag = keyof typeof WHILE_COMPILING;
type Value = boolean | number;

const values = new Map<Flag, Value>();

export function setFlag(flag: Flag, value: Value): void {
  if (values.size === 0 && getCompileCacheDir() !== undefined) compileUnderFixedFlags();
  if (values.get(flag) !== value) write(flag, value);
  values.set(flag, value);
}

/** Node compiles a module as soon as the hook has returned its source. An imported module runs in a later microtask. */
function compileUnderFixedFlags(): void {
  let isCompiling = false;
  registerHooks({
    load(url, context, nextLoad) {
      if (!isCompiling) {
        isCompiling = true;
        for (const flag of values.keys()) write(flag, WHILE_COMPILING[flag]);
        queueMicrotask(() => {
          for (const [flag, value] of values) write(flag, value);
          isCompiling = false;
        });
      }
      return nextLoad(url, context);
    },
  });
}

function write(flag: Flag, value: Value): void {
  setFlagsFromString(typeof value === "number" ? `--${flag}=${value}` : `--${value ? "" : "no-"}${flag}`);
}
