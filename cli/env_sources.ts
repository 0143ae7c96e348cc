/** The variables of a command by their source, and the checks that wait until the command uses a variable. */
import { cleanEnvironment, cleanValue } from "../lib/settings/clean_text.ts";
import { ConfigError } from "../lib/settings/config_error.ts";
import { FILE_SETTINGS, fileVariableOf, readSettingFiles } from "../lib/settings/setting_files.ts";
import type { ProcessHost } from "../service/host.ts";
import { type Assignments, EnvFileError, type Variables } from "./env_file.ts";
import { TARGET_VARIABLE } from "./names.ts";

/** The part of a host that reads variables and the files that they name. */
export interface Environment extends Pick<ProcessHost, "env"> {
  storage: Pick<ProcessHost["storage"], "files">;
}

export interface VariableSource {
  variables: Variables;
  /** The value of `NAME` or `NAME_FILE`. The path stands for a file that is not read. Undefined: neither is set. */
  read(name: string): string | undefined;
}

export interface VariableSources {
  file: VariableSource & { placeOf(name: string): string };
  /** Without the variables to which the file gives the same value. */
  shell: VariableSource;
}

export function variableSources(host: Environment, assignments: Assignments): VariableSources {
  const sourceOf = (entries: [string, string][]): VariableSource => {
    const variables = cleanEnvironment(Object.fromEntries(entries));
    const read = (name: string): string | undefined => {
      const path = variables[fileVariableOf(name)];
      if (!path) return variables[name] || undefined;
      const { files } = host.storage;
      // A pipe can be read only once, and that is left to the command.
      return files?.isFile(path) && readSettingFiles(variables, [name], files).env[name] || path;
    };
    return { variables, read };
  };
  return {
    file: {
      ...sourceOf(Object.entries(assignments).map(([name, { value }]) => [name, value])),
      placeOf: (name) => (assignments[fileVariableOf(name)] ?? assignments[name])!.place,
    },
    shell: sourceOf(Object.entries(host.env()).filter(([name, value]) => assignments[name]?.value !== value)),
  };
}

/** The environment, with a getter that is not enumerable for each variable that is read or judged on use. */
export function lazyEnvironment(
  host: Environment,
  assignments: Assignments,
  warn: (text: string) => void,
): Variables {
  const given = cleanEnvironment(host.env()), env = { ...given };
  const onUse = (name: string, get: () => string | undefined): unknown =>
    Object.defineProperty(env, name, { get, enumerable: false, configurable: true });
  for (const [name, { value, place, fault, warnings }] of Object.entries(assignments)) {
    if (cleanValue(given[name] ?? "") !== cleanValue(value)) {
      if (value === "" || !given[name] || name.startsWith("PM_") || TARGET_VARIABLE.test(name)) continue;
      onUse(name, () => {
        throw new EnvFileError(
          `Cannot use ${name}: ${place} and the shell give it different values. To use the file, unset ${name}.`,
        );
      });
    } else if (fault !== null || warnings.length > 0) {
      onUse(name, () => {
        if (fault !== null) throw new EnvFileError(fault);
        for (const warning of warnings) warn(warning);
        return given[name];
      });
    }
  }
  for (const name of FILE_SETTINGS.filter((name) => given[fileVariableOf(name)])) {
    let read: ReturnType<typeof readSettingFiles> | undefined;
    onUse(name, () => {
      const variable = fileVariableOf(name);
      read ??= readSettingFiles({ ...given, [variable]: env[variable]! }, [name], host.storage.files);
      if (read.faults.length > 0) throw new ConfigError(read.faults);
      return read.env[name];
    });
  }
  return Object.defineProperty(env, UNCHECKED, { value: given });
}

const UNCHECKED = Symbol("unchecked");

/** The variables of `Line.env` as they were given. Reading these is not a use. */
export const unchecked = (env: Readonly<Variables> & { [UNCHECKED]?: Variables }): Readonly<Variables> =>
  env[UNCHECKED] ?? env;
