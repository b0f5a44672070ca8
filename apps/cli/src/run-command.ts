import { exitCodes, guardOutput, warnOnRepeatedOptions } from "@ringrift/program/internal";
import { RingRiftError } from "@ringrift/protocol";
import { errorText, readChoice } from "@ringrift/protocol/internal";
import { Command, CommanderError, Help } from "commander";
import { CommandLine, examples, notice, typed } from "./command-line.ts";
import { addAccept } from "./commands/accept.ts";
import { addAck } from "./commands/ack.ts";
import { addAlerts } from "./commands/alerts.ts";
import { addAudit } from "./commands/audit.ts";
import { addAutomation } from "./commands/automation.ts";
import { addBundle } from "./commands/bundle.ts";
import { addCheck } from "./commands/check.ts";
import { addCompletion } from "./commands/completion.ts";
import { addConfig } from "./commands/config.ts";
import { addDaemon } from "./commands/daemon.ts";
import { addDaemons } from "./commands/daemons.ts";
import { addDiagnose } from "./commands/diagnose.ts";
import { addDoctor } from "./commands/doctor.ts";
import { addDrain } from "./commands/drain.ts";
import { addDrill } from "./commands/drill.ts";
import { addEvents } from "./commands/events.ts";
import { addForget } from "./commands/forget.ts";
import { addGpus } from "./commands/gpus.ts";
import { addJob, addJobs } from "./commands/jobs.ts";
import { addLeader } from "./commands/leader.ts";
import { addLogs } from "./commands/logs.ts";
import { addMaintenanceWorker } from "./commands/maintenance-worker.ts";
import { addManual } from "./commands/manual.ts";
import { addMembers } from "./commands/members.ts";
import { addNode } from "./commands/node.ts";
import { addNodes } from "./commands/nodes.ts";
import { addNotify } from "./commands/notify.ts";
import { addPipeline } from "./commands/pipeline.ts";
import { addDemo, addServices, addStart } from "./commands/programs.ts";
import { addRepair } from "./commands/repair.ts";
import { addResources } from "./commands/resources.ts";
import { addRetire, addUnretire } from "./commands/retire.ts";
import { addRevoke } from "./commands/revoke.ts";
import { addSaveDriveHealth } from "./commands/save-drive-health.ts";
import { addScan } from "./commands/scan.ts";
import { addServers } from "./commands/servers.ts";
import { addSilence, addSilences, addUnsilence } from "./commands/silence.ts";
import { addStatus } from "./commands/status.ts";
import { addToken } from "./commands/token.ts";
import { addTop } from "./commands/top.ts";
import { addUndrain } from "./commands/undrain.ts";
import { addDown, addUp } from "./commands/up.ts";
import { addUsage } from "./commands/usage.ts";
import { addValidate } from "./commands/validate.ts";
import { addVersion } from "./commands/version.ts";
import { checkGlobalOptions } from "./global-options.ts";
import { everydayGroup, shortHelp } from "./short-help.ts";
import { version } from "./version.ts";

/** In the order of the help text. */
const commandGroups = {
  [everydayGroup]: [
    addStatus,
    addAlerts,
    addAck,
    addSilence,
    addNodes,
    addNode,
    addJobs,
    addJob,
    addDrain,
    addUndrain,
    addRepair,
    addUsage,
  ],
  "Monitoring:": [addTop, addGpus, addResources, addEvents],
  "Alerting:": [addSilences, addUnsilence, addNotify, addDrill],
  "Node maintenance:": [addValidate, addAutomation, addRetire, addUnretire, addForget, addAccept],
  "Diagnostics:": [addDiagnose, addCheck, addScan, addSaveDriveHealth, addDoctor, addBundle],
  "Setup:": [addDemo, addStart, addUp, addDown, addConfig, addServices, addMaintenanceWorker],
  "Cluster management:": [addLeader, addServers, addMembers],
  "Access control:": [addToken, addRevoke, addAudit],
  "Process supervision:": [addDaemons, addDaemon, addLogs, addPipeline],
  "Help:": [addManual, addCompletion, addVersion],
};

const configurationErrors = [
  "CONFIG_INVALID",
  "TOKEN_FILE_UNREADABLE",
  "BAD_TLS",
  "CHECKS_INVALID",
  "MAINTENANCE_CONFIG_INVALID",
];

const valueFormats = `
Value formats:
  Nodes      gpu-01,gpu-02   'gpu-[01-04,07]'   'gpu-*'
  Durations  90s   1h30m   1.5h   '3 days'
  Dates      2026-12-17   '2026-12-17 03:00' (local time)   2026-12-17T03:00Z
  Addresses  host   host:8790   '[fd00::1]:8790'   https://host/ringrift`;

const mainExamples = examples(
  "ringrift status                  show what needs attention",
  "ringrift job 4711                find out why a job is slow, stuck or dead",
  "ringrift drain gpu-7 --reason 'new fans'",
  "ringrift nodes --server http://10.0.0.1:8790 --json",
  "ringrift leader --server https://10.0.0.1:8790 --mesh-tls-ca-file ca.pem",
  "sudo ringrift up                 install a server and agent on this host",
  "ringrift manual                  list the manual's pages and tutorials",
);

/** The command tree, from which the CLI reference is also generated. */
export function createProgram(args: readonly string[] = process.argv): Command {
  // As a global option, `--all` would be taken away from `status` and other commands.
  const showsAll = args.includes("--all");
  const program = new Command("ringrift")
    .description("Health monitoring and alerting for GPU training clusters.")
    .version(version, "-V, --version", "Print the version")
    .helpOption("-h, --help", "Print this help")
    .addHelpText("after", showsAll ? `${valueFormats}\n${mainExamples}` : "")
    .configureHelp({
      showGlobalOptions: true,
      formatHelp: (command, helper) => {
        if (command.parent === null && !showsAll) return shortHelp(command);
        const text = Help.prototype.formatHelp.call(helper, command, helper);
        // The main help starts with its commands.
        return command.parent === null ? text.replace(/^(Options:\n.*?\n)\n(.*)/ms, "$2\n$1") : text;
      },
      subcommandTerm: (command) =>
        command.parent?.parent === null ? command.name() : new Help().subcommandTerm(command),
    })
    .configureOutput({
      writeOut: (text) => process.stdout.write(typed(text)),
      writeErr: (text) => process.stderr.write(typed(text)),
    })
    .showHelpAfterError("See `ringrift help COMMAND`, or `ringrift help --all`.")
    .hook("preAction", checkGlobalOptions)
    .exitOverride();
  const line = new CommandLine(program);
  for (const [heading, commands] of Object.entries(commandGroups)) {
    program.commandsGroup(heading);
    for (const add of commands) add(program, line);
  }
  program.helpCommand("help [command]", "Print help for a command, or with --all, list all commands");
  warnOnRepeatedOptions(program);
  return program;
}

/** Runs the command line and sets the exit code. */
export async function runCommand(): Promise<void> {
  const program = createProgram();
  guardOutput();
  // `ringrift events | head` closes the pipe early, and has what it wants. EIO: the terminal was closed.
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (error.code === "EPIPE" || error.code === "EIO") process.exit(exitCodes.done);
    throw error;
  });

  ignoreCaseOfChoices(program);
  try {
    await program.parseAsync();
  } catch (error) {
    process.exitCode = exitCodeOf(error);
  }
}

function ignoreCaseOfChoices(command: Command): void {
  for (const each of [...command.options, ...command.registeredArguments]) {
    const { argChoices, parseArg } = each;
    if (argChoices && parseArg)
      each.parseArg = (text, previous) => parseArg(readChoice(text, argChoices) ?? text, previous);
  }
  command.commands.forEach(ignoreCaseOfChoices);
}

function exitCodeOf(error: unknown): number {
  if (error instanceof CommanderError) {
    // Commander has written its own errors already; ours carry the usage code and are written here.
    if (error.exitCode === exitCodes.usage) notice(error.message);
    return error.exitCode === 0 ? exitCodes.done : exitCodes.usage;
  }
  const nextStep =
    error instanceof RingRiftError && error.nextStep !== undefined ? `\n${error.nextStep}` : "";
  notice(`${error instanceof RingRiftError ? error.message : errorText(error)}${nextStep}`);
  if (!(error instanceof RingRiftError)) return exitCodes.failed;
  if (configurationErrors.includes(error.code)) return exitCodes.configuration;
  if (error.code === "NODE_LIST_INVALID") return exitCodes.usage;
  if (error.code === "SERVER_UNREACHABLE") return exitCodes.unreachable;
  return error.code === "SERVER_DENIED" ? exitCodes.denied : exitCodes.failed;
}
