/** A real nginx as one process, with all its files in a folder. */
import { existsSync } from "node:fs";
import { Process, spawnUnread } from "../e2e/process/support/process.ts";

const NGINX = "/usr/sbin/nginx";
export const HAS_NGINX: boolean = existsSync(NGINX);

/** @param http the directives of its `http` block */
export async function startNginx(folder: string, http: string): Promise<Process> {
  const folders = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((name) =>
    `${name}_temp_path ${folder};`
  );
  await Deno.writeTextFile(
    `${folder}/nginx.conf`,
    `daemon off; master_process off; pid nginx.pid; error_log stderr notice; events {}
    http { access_log off; ${folders.join(" ")} ${http} }`,
  );
  const nginx = new Process(spawnUnread([NGINX, "-p", folder, "-e", "stderr", "-c", "nginx.conf"], {}));
  await nginx.says(/getrlimit/); // its sockets are open by then
  return nginx;
}
