import { ConfigError } from "@ringrift/config";
import { exitCodes, guardOutput } from "@ringrift/program";
import { errorText, RingRiftError } from "@ringrift/protocol";
import { Command, CommanderError } from "commander";
import { CommandLine, examples, notice, typed } from "./command-line.ts";
import { addAccept } from "./commands/accept.ts";
import { addAck } from "./commands/ack.ts";
import { addAlerts } from "./commands/alerts.ts";
import { addCheck } from "./commands/check.ts";
import { addCompletion } from "./commands/completion.ts";
import { addConfig } from "./commands/config.ts";
import { addDaemon } from "./commands/daemon.ts";
import { addDaemons } from "./commands/daemons.ts";
import { addDoctor } from "./commands/doctor.ts";
import { addDrain, addUndrain } from "./commands/drain.ts";
import { addDrill } from "./commands/drill.ts";
import { addEvents } from "./commands/events.ts";
import { addGpus } from "./commands/gpus.ts";
import { addJob, addJobs } from "./commands/jobs.ts";
import { addLeader } from "./commands/leader.ts";
import { addLogs } from "./commands/logs.ts";
import { addManual } from "./commands/manual.ts";
import { addMembers } from "./commands/members.ts";
import { addNode } from "./commands/node.ts";
import { addNodes } from "./commands/nodes.ts";
import { addNotify } from "./commands/notify.ts";
import { addPipeline } from "./commands/pipeline.ts";
import { addDemo, addServices, addStart } from "./commands/programs.ts";
import { addResources } from "./commands/resources.ts";
import { addRetire, addUnretire } from "./commands/retire.ts";
import { addSaveDriveHealth } from "./commands/save-drive-health.ts";
import { addScan } from "./commands/scan.ts";
import { addServers } from "./commands/servers.ts";
import { addSilence, addSilences, addUnsilence } from "./commands/silence.ts";
import { addStatus } from "./commands/status.ts";
import { addTop } from "./commands/top.ts";
import { addDown, addUp } from "./commands/up.ts";
import { version } from "./version.ts";

/** In the order of the help text. */
const commands = [
  addStatus,
  addTop,
  addNodes,
  addNode,
  addGpus,
  addResources,
  addJobs,
  addJob,
  addLeader,
  addServers,
  addMembers,
  addDaemons,
  addPipeline,
  addAlerts,
  addAck,
  addNotify,
  addSilence,
  addSilences,
  addUnsilence,
  addEvents,
  addLogs,
  addDaemon,
  addDrain,
  addUndrain,
  addRetire,
  addUnretire,
  addAccept,
  addDrill,
  addCheck,
  addScan,
  addSaveDriveHealth,
  addDoctor,
  addConfig,
  addUp,
  addDown,
  addServices,
  addStart,
  addDemo,
  addManual,
  addCompletion,
];

/** The command tree, from which the CLI reference is also generated. */
export function createProgram(): Command {
  const program = new Command("ringrift")
    .description("Health monitoring and alerting for GPU training clusters.")
    .version(version, "-V, --version", "Print the version")
    .addHelpText(
      "after",
      examples(
        "sudo ringrift up                 install a server and agent on this host",
        "ringrift status",
        "ringrift top                     live view (press ? for help)",
        "ringrift nodes --server http://10.0.0.1:8790 --json",
        "ringrift leader --server https://10.0.0.1:8790 --mesh-tls-ca-file ca.pem",
        "ringrift check node gpu-7        exit code 0 OK, 1 WARNING, 2 CRITICAL, 3 UNKNOWN",
        "ringrift alerts                  list open alerts",
        "ringrift events --follow         stream events",
        "ringrift logs trainer --follow   stream a local daemon's logs",
        "ringrift scan                    check this host without a server",
        "ringrift doctor                  diagnose agent setup problems",
        "ringrift manual                  read the manual and changelog",
      ),
    )
    .configureHelp({ showGlobalOptions: true })
    .configureOutput({
      writeOut: (text) => process.stdout.write(typed(text)),
      writeErr: (text) => process.stderr.write(typed(text)),
    })
    .showHelpAfterError("See ringrift --help.")
    .exitOverride();
  const line = new CommandLine(program);
  for (const add of commands) add(program, line);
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

  try {
    await program.parseAsync();
  } catch (error) {
    process.exitCode = exitCodeOf(error);
  }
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
  if (error instanceof ConfigError) return exitCodes.configuration;
  if (
    error instanceof RingRiftError &&
    ["TOKEN_FILE_UNREADABLE", "BAD_TLS", "CHECKS_INVALID"].includes(error.code)
  )
    return exitCodes.configuration;
  if (!(error instanceof RingRiftError)) return exitCodes.failed;
  if (error.code === "SERVER_UNREACHABLE") return exitCodes.unreachable;
  return error.code === "SERVER_DENIED" ? exitCodes.denied : exitCodes.failed;
}
