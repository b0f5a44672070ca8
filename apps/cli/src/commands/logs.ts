import { RingRiftError } from "@ringrift/protocol";
import {
  type DaemonLogLine,
  type DaemonLogsAnswer,
  daemonListSchema,
  daemonLogLineSchema,
  daemonLogsSchema,
  readLogLines,
  shellWord,
} from "@ringrift/protocol/internal";
import { type Command, Option } from "commander";
import { z } from "zod";
import { type ClientOptions, getAnswer } from "../ask/client.ts";
import { withLogFile } from "../ask/log-file-hint.ts";
import { followNodeLog } from "../ask/node-log.ts";
import { targetNode } from "../ask/node-names.ts";
import { type FollowedStream, followStream } from "../ask/stream-follow.ts";
import { type CommandLine, examples, interrupted, notice } from "../command-line.ts";
import { readJson } from "../screens/clean-text.ts";
import { tint } from "../screens/table.ts";

interface Options {
  readonly lines: string;
  readonly follow?: boolean;
  readonly node?: string;
}

/** What a `lost` message says: how many lines were left out. */
const lostSchema = z.object({ lost: z.number() });

export function addLogs(program: Command, line: CommandLine): void {
  program
    .command("logs <name>")
    .description("Print the logs of a supervised daemon")
    .option("--node <id>", "Node that runs the daemon (default: this host)")
    .addOption(new Option("--lines <count>", "Number of recent lines to show").default("100"))
    .option("--follow", "Stream new output (with --json, one object per line)")
    .addHelpText(
      "after",
      `
Without --node, the request goes to the local agent, or to --server. A daemon
that runs on exactly one other node is located automatically.
${examples("ringrift logs trainer --lines 20", "ringrift logs trainer --node gpu-7 --follow")}`,
    )
    .action(async (name: string, options: Options) => {
      if (options.node !== undefined)
        return await showNodeLog(line, await targetNode(line, options.node), name, options);
      const agent = line.agent();
      const path = (lines: string): string =>
        `/v1/daemons/${encodeURIComponent(name)}/logs?lines=${encodeURIComponent(lines)}`;
      try {
        if (options.follow === true)
          return await follow(agent, ({ isFirst }) => path(isFirst ? options.lines : "0"), line.asJson);
        print(line, await getAnswer(path(options.lines), daemonLogsSchema, agent));
      } catch (error) {
        const node = await nodeOf(line, name, error);
        if (node === null) throw withLogFile(error, name);
        notice(`Showing logs for daemon ${name} on ${node}.`);
        await showNodeLog(line, node, name, options);
      }
    });
}

/** The only other node with such a daemon; null for none. @throws RingRiftError where there are several */
async function nodeOf(line: CommandLine, name: string, error: unknown): Promise<string | null> {
  if (!(error instanceof RingRiftError) || !["NOT_FOUND", "SERVER_UNREACHABLE"].includes(error.code))
    return null;
  const list = await line
    .ask((server) => getAnswer("/v1/daemons", daemonListSchema, server))
    .catch(() => null);
  const nodes = (list?.value.daemons ?? []).filter((daemon) => daemon.name === name).map(({ node }) => node);
  const [first = null] = nodes;
  if (first === null || nodes.length < 2) return first;
  throw new RingRiftError(
    `Daemon ${name} exists on ${nodes.length} nodes: ${nodes.slice(0, 10).join(", ")}.`,
    {
      code: "NODE_NEEDED",
      nextStep: `Specify a node: ringrift logs ${shellWord(name)} --node ${shellWord(first)}`,
    },
  );
}

async function showNodeLog(line: CommandLine, node: string, name: string, options: Options): Promise<void> {
  const path = `/v1/nodes/${encodeURIComponent(node)}/daemons/${encodeURIComponent(name)}/logs`;
  const ask = async (lines: number): Promise<DaemonLogsAnswer> =>
    (
      await line.ask((server) =>
        getAnswer(`${path}?lines=${lines}`, daemonLogsSchema, {
          ...server,
        }),
      )
    ).value;
  const count = readLogLines(options.lines);
  if (options.follow !== true) return print(line, await ask(count));
  const onLine = (logLine: DaemonLogLine): void => printLine(logLine, line.asJson);
  await followNodeLog({ ask, onLine, onNotice: notice }, count, interrupted());
}

function print(line: CommandLine, answer: DaemonLogsAnswer): void {
  if (!line.asJson) for (const text of noticesOf(answer)) notice(text);
  line.print({ json: answer, screen: answer.lines.map(screenLine).join("\n") });
}

/** Where the rest of the output is, and what of it is nowhere. */
function noticesOf({ dropped, file, droppedOnDisk, problem }: DaemonLogsAnswer): string[] {
  const older =
    file === null
      ? `${dropped} older lines are no longer retained.`
      : `Older lines are in ${file} and its rotated files.`;
  const lost = `${droppedOnDisk} lines were dropped before being written to disk.`;
  return [
    ...(dropped > 0 ? [older] : []),
    ...(droppedOnDisk > 0 ? [lost] : []),
    ...(problem === null ? [] : [`Failed to write the log file: ${problem}`]),
  ];
}

async function follow(agent: ClientOptions, path: FollowedStream["path"], asJson: boolean): Promise<void> {
  const stream = {
    path,
    onNotice: notice,
    onMessage: ({ event, data }: { event?: string | undefined; data: string }) => {
      if (event === "lost")
        return notice(
          `Skipped ${lostSchema.parse(JSON.parse(data)).lost} lines because the output rate was too high.`,
        );
      printLine(daemonLogLineSchema.parse(readJson(data)), asJson);
    },
  };
  await followStream([agent], stream, interrupted());
}

function printLine(logLine: DaemonLogLine, asJson: boolean): void {
  process.stdout.write(`${asJson ? JSON.stringify(logLine) : screenLine(logLine)}\n`);
}

function screenLine({ stream, text }: DaemonLogLine): string {
  return stream === "stderr" ? tint(text, "warn") : text;
}
