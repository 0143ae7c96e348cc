import { CLI_PACKAGE } from "./packages.ts";

/** The command that brings a tenant's events to one's own machine, as pages show it to copy. npm 12 needs `--allow-remote`. */
export const listenCommand = (
  { origin, version }: { origin: string; version: string },
  token: string,
  to = "localhost:3000",
): string =>
  `npx -y --allow-remote=all --package=${origin}/${
    CLI_PACKAGE.fileName(version)
  } pylota listen ${to} --token ${token}`;
