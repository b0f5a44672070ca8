import { exitCodes } from "@ringrift/program/internal";
import { type Command, CommanderError } from "commander";
import { notice } from "./command-line.ts";

interface LocalCommand {
  readonly uses: readonly string[];
  /** It reads or changes this host, so ignoring `--server` or `--config` would give it the wrong target. */
  readonly targetsHost?: true;
}

const hostReader: LocalCommand = { uses: ["--json", "--config"], targetsHost: true };
const hostWriter: LocalCommand = { uses: ["--json"], targetsHost: true };
const tls = ["--mesh-tls-ca-file", "--mesh-tls-cert-file", "--mesh-tls-key-file"];
const connection = ["--server", "--config", "--timeout", ...tls];

/** The commands that do not use every global option. */
const localCommands: Readonly<Record<string, LocalCommand>> = {
  scan: hostReader,
  "validate --local": hostReader,
  "config print": hostReader,
  "config check": hostReader,
  up: hostWriter,
  down: hostWriter,
  "demo --list": { uses: ["--json"] },
  demo: { uses: [], targetsHost: true },
  start: { uses: [], targetsHost: true },
  diagnose: { uses: ["--json"] },
  version: { uses: ["--json"] },
  manual: { uses: [] },
  completion: { uses: [] },
  doctor: { uses: [...connection, "--json"] },
  top: { uses: [...connection, "--token-file"] },
};

/** Rejects a global option that names a target which the command cannot use, and warns about other unused ones. */
export function checkGlobalOptions(program: Command, command: Command): void {
  const path = command.parent === program ? command.name() : `${command.parent?.name()} ${command.name()}`;
  const modes = givenOptions(command).map((option) => `${path} ${option}`);
  const name = [...modes, path].find((each) => Object.hasOwn(localCommands, each)) ?? path;
  const { uses, targetsHost } = localCommands[name] ?? {};
  for (const option of givenOptions(program)) {
    if (uses === undefined || uses.includes(option)) continue;
    if (targetsHost && (option === "--server" || option === "--config"))
      throw new CommanderError(
        exitCodes.usage,
        "commander.unknownOption",
        `ringrift ${name} does not support ${option}: it uses this host and its own settings.`,
      );
    notice(`warning: ${option} has no effect on ringrift ${name}`);
  }
}

function givenOptions(command: Command): readonly string[] {
  return command.options.flatMap((option) =>
    command.getOptionValueSource(option.attributeName()) === "cli" ? (option.long ?? []) : [],
  );
}
