import { createProgram } from "../../apps/cli/src/run-command.ts";
import { type GeneratedPage, markdownTable, pageWithReference } from "../generated-page.ts";

type Command = ReturnType<typeof createProgram>;

/** Every command with its arguments and options, grouped as in `--help`. */
export function commandsPage(): GeneratedPage {
  const program = createProgram();
  const commands = subcommandsOf(program);
  const groups = [...new Set(commands.map((command) => command.helpGroup()))];
  return pageWithReference("docs/reference/commands.md", "apps/cli/src/commands", [
    "## Global options",
    ...optionTable(program),
    ...groups.flatMap((group) => [
      `## ${group.replace(/:$/, "")}`,
      ...commands
        .filter((command) => command.helpGroup() === group)
        .flatMap((command) => entry(command, "ringrift")),
    ]),
  ]);
}

function entry(command: Command, parent: string): string[] {
  const name = `${parent} ${command.name()}`;
  return [
    `### \`${name}\``,
    `${command.description().replace(/\.$/, "")}.`,
    `Usage: \`${`${name} ${command.usage()}`.trim()}\``,
    ...optionTable(command),
    ...subcommandsOf(command).flatMap((subcommand) => entry(subcommand, name)),
  ];
}

function subcommandsOf(command: Command): Command[] {
  return command
    .createHelp()
    .visibleCommands(command)
    .filter((one) => one.name() !== "help");
}

function optionTable(command: Command): string[] {
  const help = command.createHelp();
  const rows = [
    ...help.visibleArguments(command).map((one) => [`\`${one.name()}\``, help.argumentDescription(one)]),
    ...command.options
      .filter(({ hidden }) => !hidden)
      .map((one) => [`\`${one.flags}\``, help.optionDescription(one)]),
  ];
  return rows.length === 0 ? [] : [markdownTable(["Argument", "Description"], rows)];
}
