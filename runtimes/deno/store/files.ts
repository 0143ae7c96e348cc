/** The files beside a store's own, within Deno's permissions. */
import type { Files } from "../../../lib/store/storage.ts";
import { files as shared } from "../../shared/files.ts";

export const files: Files = {
  ...shared,
  disk(path) {
    // Without the permission Deno would ask the person at its terminal, and wait.
    const mayAsk = Deno.permissions.querySync({ name: "sys", kind: "statfs" }).state === "granted";
    return mayAsk ? shared.disk(path) : { unknown: "deno_needs_allow_sys_statfs" };
  },
};
