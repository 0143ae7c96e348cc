/** A network namespace in which a public address is this machine's, and 127.0.0.1 is the name server. Nothing leaves it. */
import { fileURLToPath } from "node:url";
import { type Ran, runProgram } from "../../../support/within.ts";

export const ADDRESS = "45.33.32.156";
const OWN = [
  "--user",
  "--map-root-user",
  "--net",
  "--mount",
  "--pid",
  "--fork",
  "--kill-child",
  "--mount-proc",
];
const SET_UP = [
  "ip link set lo up",
  `ip address add ${ADDRESS}/32 dev lo`,
  "mount -t tmpfs none /mnt",
  "echo nameserver 127.0.0.1 > /mnt/resolv.conf",
  "mount --bind /mnt/resolv.conf /etc/resolv.conf",
];

/** The arguments of `unshare` that run a program in that network. @param setUp shell commands that run first */
export const unshareArgs = (
  program: readonly string[],
  setUp: readonly string[] = [],
): string[] => [...OWN, "sh", "-c", [...SET_UP, ...setUp, 'exec "$0" "$@"'].join(" && "), ...program];

/** Runs a program in that network. */
export const inNetwork = (...program: string[]): Promise<Ran> =>
  runProgram("unshare", unshareArgs(program), {
    cwd: fileURLToPath(new URL("../../../../", import.meta.url)),
  });

/** Whether this machine can create one. If not, it prints why. */
export async function hasOwnNetwork(): Promise<boolean> {
  const { code, stderr } = await inNetwork("true").catch(({ message }) => ({ code: 1, stderr: message }));
  if (code !== 0) console.log(`not run, no network namespace can be created here: ${stderr}`);
  return code === 0;
}
