/** The project's files in folders of their own: as a commit has them, and as they are now. */
import { dirname } from "node:path";
import { ROOT } from "../tools/test/project_files.ts";

/** The full id of a commit. @throws when none has the name */
export async function findCommit(name: string): Promise<string> {
  const found = await git("rev-parse", "--verify", "--quiet", "--end-of-options", `${name}^{commit}`);
  if (found === null) {
    throw new Error(`Cannot measure against "${name}": no commit of this repository has that name.`);
  }
  return found.trim();
}

export const listTags = async (): Promise<string[]> => (await git("tag", "--list", "v*"))?.split("\n") ?? [];

/**
 * A commit's files, with its packages in the cache. They are fetched here, where the environment says which
 * certificates to trust. An archive leaves no trace in the repository, as a worktree would.
 */
export async function unpackCommit(id: string, folder: string): Promise<void> {
  await Deno.mkdir(folder, { recursive: true });
  const archive = `${folder}/.tar`;
  await run("git", "archive", `--output=${archive}`, id);
  await run("tar", "-xf", archive, "-C", folder);
  await Deno.remove(archive);
  await run(Deno.execPath(), "install", "--quiet", "--frozen", "--config", `${folder}/deno.json`);
}

/** The working tree's files, also new ones: what is edited during a run does not reach it. */
export async function copyWorkingTree(folder: string): Promise<void> {
  const paths = await run("git", "ls-files", "-z", "--cached", "--others", "--exclude-standard");
  for (const path of new Set(paths.split("\0"))) {
    if (path === "" || path.endsWith("/")) continue; // the end; another repository inside this one
    await Deno.mkdir(dirname(`${folder}/${path}`), { recursive: true });
    await Deno.copyFile(ROOT + path, `${folder}/${path}`).catch((error) => {
      if (!(error instanceof Deno.errors.NotFound)) throw error; // deleted, and not yet committed
    });
  }
}

/**
 * A `DENO_DIR` in `dir`: what processes compile goes with the folder. Packages and the bundler stay where they are, and
 * are not fetched again.
 */
export async function makeCacheIn(dir: string): Promise<string> {
  const { npmCache, denoDir } = JSON.parse(await run(Deno.execPath(), "info", "--json"));
  await Deno.mkdir(`${dir}/deno`);
  for (const [name, kept] of Object.entries({ npm: npmCache, dl: `${denoDir}/dl` })) {
    await Deno.mkdir(kept, { recursive: true });
    await Deno.symlink(kept, `${dir}/deno/${name}`);
  }
  return `${dir}/deno`;
}

/** What a git command prints; null when it fails. */
async function git(...args: string[]): Promise<string | null> {
  const { success, stdout } = await output("git", args);
  return success ? new TextDecoder().decode(stdout) : null;
}

async function run(command: string, ...args: string[]): Promise<string> {
  const { success, stdout, stderr } = await output(command, args);
  if (!success) throw new Error(`Cannot run ${command} ${args[0]}: ${new TextDecoder().decode(stderr)}`);
  return new TextDecoder().decode(stdout);
}

const output = (command: string, args: string[]): Promise<Deno.CommandOutput> =>
  new Deno.Command(command, { args, cwd: ROOT }).output();
