/** `pylota-webhooks completion`: tells a shell what may follow each word. Made from the commands' descriptions. */
import { type Command, CommandLineError, type Description, optionsOf } from "../command.ts";
import { PROGRAM, SHORT_PROGRAM } from "../names.ts";

const SHELLS = ["bash", "zsh", "fish"] as const;

/** @param commands all commands, this one included. */
export function completionCommand(commands: () => readonly Description[]): Command {
  return {
    name: "completion",
    kind: "local",
    summary: "print a completion script: bash, zsh or fish",
    args: ["SHELL"],
    options: {},
    examples: [
      'eval "$(pylota-webhooks completion bash)"',
      "pylota-webhooks completion fish > ~/.config/fish/conf.d/pylota.fish",
    ],
    run(line) {
      const shell = SHELLS.find((name) => name === line.args[0]);
      if (shell === undefined) throw new CommandLineError(`SHELL must be one of ${SHELLS.join(", ")}`);
      const script = SCRIPTS[shell](commands());
      line.answer({ shell, script }, script, { isVerbatim: true });
    },
  };
}

/** What may follow each beginning of a command: its second word, then its options. */
function offers(commands: readonly Description[]): Map<string, string[]> {
  const found = new Map<string, string[]>([["", []]]);
  for (const command of commands) {
    const [group, action] = command.name.split(" ");
    const first = found.get("")!;
    if (!first.includes(group!)) first.push(group!);
    if (action !== undefined) found.set(group!, [...found.get(group!) ?? [], action]);
    const options = Object.keys(optionsOf(command)).map((name) => `--${name}`);
    found.set(command.name, command.name === "completion" ? [...SHELLS, ...options] : options);
  }
  return found;
}

/** Options that have a fixed set of values, as command, option and values. */
function choices(commands: readonly Description[]): [string, string, readonly string[]][] {
  return commands.flatMap((command) =>
    Object.entries(command.options).flatMap(([name, option]) =>
      option.choices
        ? [[command.name, `--${name}`, option.choices] as [string, string, readonly string[]]]
        : []
    )
  );
}

/** A function for bash. zsh runs it through its own emulation of bash's completion. */
function bash(commands: readonly Description[]): string {
  const cases = [...offers(commands)].map(([begin, words]) =>
    `    "${begin}") words="${words.join(" ")}" ;;`
  );
  const values = choices(commands).map(([command, option, words]) =>
    `    "${command} ${option}") words="${words.join(" ")}" ;;`
  );
  return `_pylota_webhooks() {
  local word="\${COMP_WORDS[COMP_CWORD]}" previous="\${COMP_WORDS[COMP_CWORD-1]}" begin="" words=""
  local i
  for ((i = 1; i < COMP_CWORD && i < 3; i++)); do
    case "\${COMP_WORDS[i]}" in -*) break ;; esac
    begin="\${begin:+$begin }\${COMP_WORDS[i]}"
  done
  case "$begin" in
${cases.join("\n")}
    *) begin="\${begin%% *}"
       case "$begin" in
${
    [...offers(commands)].filter(([name]) => name !== "" && !name.includes(" ")).map(([begin, words]) =>
      `         "${begin}") words="${words.join(" ")}" ;;`
    ).join("\n")
  }
       esac ;;
  esac
  case "$begin $previous" in
${values.join("\n")}
  esac
  COMPREPLY=($(compgen -W "$words" -- "$word"))
  # A file where no word fits.
  [ \${#COMPREPLY[@]} -gt 0 ] || COMPREPLY=($(compgen -f -- "$word"))
}
complete -F _pylota_webhooks ${PROGRAM} ${SHORT_PROGRAM}`;
}

const SCRIPTS: Record<typeof SHELLS[number], (commands: readonly Description[]) => string> = {
  bash,
  zsh: (commands) =>
    `autoload -U +X compinit && compinit -u\nautoload -U +X bashcompinit && bashcompinit\n${bash(commands)}`,
  fish: (commands) => {
    const lines = [`complete -c ${PROGRAM} -f`, `complete -c ${SHORT_PROGRAM} -w ${PROGRAM}`];
    const quoted = (text: string) => `'${text.replaceAll("\\", "\\\\").replaceAll("'", "\\'")}'`;
    const groups = [...new Set(commands.map((command) => command.name.split(" ")[0]!))];
    lines.push(`complete -c ${PROGRAM} -n __fish_use_subcommand -a ${quoted(groups.join(" "))}`);
    for (const command of commands) {
      const [group, action] = command.name.split(" ");
      const seen = `__fish_seen_subcommand_from ${group}`;
      const here = action === undefined ? seen : `${seen}; and __fish_seen_subcommand_from ${action}`;
      if (action !== undefined) {
        lines.push(`complete -c ${PROGRAM} -n ${quoted(seen)} -a ${action} -d ${quoted(command.summary)}`);
      }
      if (command.name === "completion") {
        lines.push(`complete -c ${PROGRAM} -n ${quoted(seen)} -a ${quoted(SHELLS.join(" "))}`);
      }
      for (const [name, option] of Object.entries(optionsOf(command))) {
        const takes = option.choices
          ? ` -x -a ${quoted(option.choices.join(" "))}`
          : option.value
          ? " -r -F"
          : "";
        lines.push(`complete -c ${PROGRAM} -n ${quoted(here)} -l ${name} -d ${quoted(option.about)}${takes}`);
      }
    }
    return lines.join("\n");
  },
};
