import { createProgram } from "../../apps/cli/src/run-command.ts";
import { type GeneratedPage, pageWithReference } from "../generated-page.ts";

type Command = ReturnType<typeof createProgram>;

/** An option that has the same description in this many commands is described once. */
const sharedFrom = 3;
/** The introduction describes durations, dates and reasons. */
const valueSyntax = /: a (?:duration|delay) such as .*?(?=$| \(default)| \(one line, up to 200 characters\)/;

/** Every command with its arguments and options, grouped as in `--help`. */
export function commandsPage(): GeneratedPage {
  const program = createProgram();
  const commands = subcommandsOf(program);
  const groups = [...new Set(commands.map((command) => command.helpGroup()))];
  const shared = sharedOptions(commands);
  return pageWithReference("docs/reference/commands.md", "apps/cli/src/commands", [
    "## Global options",
    [...optionsOf(program).keys()].join("\n"),
    "## Shared options",
    [...shared].sort().join("\n"),
    ...groups.flatMap((group) => [
      `## ${group.replace(/:$/, "")}`,
      ...commands
        .filter((command) => command.helpGroup() === group)
        .flatMap((command) => entry(command, "ringrift", shared)),
    ]),
  ]);
}

/** If a flag has several common descriptions, only the most frequent one is shared. */
function sharedOptions(commands: readonly Command[]): ReadonlySet<string> {
  const all = (command: Command): [string, string][] => [
    ...optionsOf(command),
    ...subcommandsOf(command).flatMap(all),
  ];
  const uses = [...Map.groupBy(commands.flatMap(all), ([item]) => item).values()]
    .filter(({ length }) => length >= sharedFrom)
    .sort((a, b) => a.length - b.length);
  return new Set(new Map(uses.flat().map(([item, flag]) => [flag, item])).values());
}

function entry(command: Command, parent: string, shared: ReadonlySet<string>): string[] {
  const name = `${parent} ${command.name()}`;
  const help = command.createHelp();
  const options = [...optionsOf(command)];
  const common = options.filter(([item]) => shared.has(item)).map(([, flag]) => `\`${flag}\``);
  const items = [
    ...help.visibleArguments(command).map((one) => `- \`${one.name()}\`: ${help.argumentDescription(one)}`),
    ...options.map(([item]) => item).filter((item) => !shared.has(item)),
    ...(common.length === 0 ? [] : [`- [Shared](#shared-options): ${common.join(", ")}`]),
  ];
  return [
    `### \`${name}\``,
    `${command.description().replace(/\.$/, "")}.`,
    ...(command.registeredArguments.length === 0 ? [] : [`Usage: \`${name} ${command.usage()}\``]),
    ...(items.length === 0 ? [] : [items.join("\n")]),
    ...subcommandsOf(command).flatMap((subcommand) => entry(subcommand, name, shared)),
  ];
}

function subcommandsOf(command: Command): Command[] {
  return command
    .createHelp()
    .visibleCommands(command)
    .filter((one) => one.name() !== "help");
}

/** The long flag of each option, by its list item. */
function optionsOf(command: Command): ReadonlyMap<string, string> {
  const help = command.createHelp();
  return new Map(
    command.options
      .filter(({ hidden }) => !hidden)
      .map((one) => [
        `- \`${one.flags}\`: ${help.optionDescription(one).replace(valueSyntax, "")}`,
        one.long ?? one.flags,
      ]),
  );
}
