import { exitCodes } from "@ringrift/program";
import { type Command, CommanderError, Option } from "commander";
import { importBeside } from "../beside.ts";
import { examples } from "../command-line.ts";

type Verbs = Readonly<Record<"up" | "down", (options: object) => Promise<void>>>;

const add = (value: string, others: readonly string[] = []): readonly string[] => [...others, value];

export function addUp(program: Command): void {
  hostVerb(program, "up")
    .description(
      "set up this host, or upgrade it: as a server that watches it, or with --join as a node of a cluster",
    )
    .option("--join <server>", "address of a server, with :PORT where that is not 8790")
    .option(
      "--token <token>",
      "for --join, from the line that `ringrift up` prints on a server; - reads it from stdin",
    )
    .addOption(
      new Option(
        "--address <address>",
        "at which other hosts reach this server (default: a private one)",
      ).conflicts("join"),
    )
    .option("--set <key=value>", "write a setting into the settings file; may be repeated", add)
    .addOption(new Option("--archive <file>", "hand out this archive too; may be repeated").argParser(add))
    .option("--foreground", "without systemd: run until Ctrl-C; also without root")
    .option("--quiet", "print what changes, but no status and no token")
    // For install.sh, whose copy of the program must not run for long.
    .addOption(new Option("--no-run").hideHelp())
    .addHelpText(
      "after",
      `\nRun it again for a new token, after an upgrade, or after you changed the settings. It restarts only what changed. With --json, it prints the changes and the token.\n${examples(
        "sudo ringrift up",
        "sudo ringrift up --join 10.0.0.1 --token TOKEN",
        "sudo ringrift up --join 10.0.0.1 --token TOKEN --set expectedGpus=8 --set labels=rack=r12",
      )}`,
    );
}

export function addDown(program: Command): void {
  hostVerb(program, "down")
    .description("stop the services of this host and remove them; `up` makes them again")
    .option("--data", "also remove settings, keys, history, the user and the program")
    .addHelpText("after", examples("sudo ringrift down", "sudo ringrift down --data"));
}

/** A verb that changes this host. It asks no server that the common options could name. */
function hostVerb(program: Command, verb: keyof Verbs): Command {
  return program
    .command(verb)
    .configureHelp({ showGlobalOptions: false })
    .option("--dry-run", "print what it would do, and change nothing")
    .action(async (options: object) => {
      const { json, server, config } = program.opts();
      if (server !== undefined || config !== undefined)
        throw new CommanderError(
          exitCodes.usage,
          "commander.unknownOption",
          `ringrift ${verb} takes neither --server nor --config. Its settings are in /etc/ringrift/ringrift.yaml.`,
        );
      await (await importBeside<Verbs>("./up.js"))[verb]({ ...options, json });
    });
}
