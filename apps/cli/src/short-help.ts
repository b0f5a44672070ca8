import type { Command } from "commander";

export const everydayGroup = "Everyday commands:";

/** They replace the descriptions that do not fit on one line. */
const summaries: Readonly<Record<string, string>> = {
  node: "Show a node's faults, GPUs and repairs",
  job: "Show a job's progress, or why it is slow, stuck or failed",
  repair: "Drain, reboot and validate nodes",
  usage: "Report GPU usage, losses and reliability",
};

/** The main help, which fits on a terminal of 80 by 24 characters together with the prompt. */
export function shortHelp({ commands }: Command): string {
  const line = (command: Command): string =>
    `  ${command.name().padEnd(9)}${summaries[command.name()] ?? (command.summary() || command.description())}`;
  const everyday = commands.filter((one) => one.helpGroup() === everydayGroup && one.name() !== "unack");
  return `Usage: ringrift [options] [command]
Health monitoring and alerting for GPU training clusters.

Getting started:
${commands
  .filter((one) => ["demo", "up", "manual"].includes(one.name()))
  .map(line)
  .join("\n")}

${everydayGroup}
${everyday.map(line).join("\n")}

Options of a command: ringrift help COMMAND. All commands: ringrift help --all
`;
}
