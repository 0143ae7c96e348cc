/** The host of the runtime that this file runs in, for tests and fixture programs that run on both. */
import type { ProcessHost } from "../../service/host.ts";
import { importOnDeno, RUNTIME } from "./runtime.ts";

export const currentHost: () => ProcessHost = RUNTIME === "deno"
  ? (await importOnDeno<{ denoHost(): ProcessHost }>("runtimes/deno/host.ts")).denoHost
  : (await import("../../runtimes/node/host.ts")).nodeHost;
