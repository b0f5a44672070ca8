import type { DaemonManager } from "@ringrift/daemon-supervisor";
import type { AgentAnswer, AgentQuestion } from "@ringrift/protocol";
import {
  type DaemonAct,
  type DaemonAnswer,
  type DaemonLogLine,
  type DaemonLogsAnswer,
  maxAnswerBytes,
} from "@ringrift/protocol/internal";

/**
 * Answers what an operator asks of this agent's daemons through a server.
 *
 * @throws as the DaemonManager
 */
export async function answerQuestion(
  daemons: DaemonManager,
  question: Extract<AgentQuestion, { readonly daemon: string }>,
): Promise<AgentAnswer> {
  if (question.type === "daemon_act") return await actOnDaemon(daemons, question.daemon, question.act);
  const answer = lastLines(daemons, question.daemon, question.lines);
  return { ...answer, lines: newestThatFit(answer) };
}

/** Answers once it is done, with what became of the daemon. */
export async function actOnDaemon(
  daemons: DaemonManager,
  name: string,
  act: DaemonAct,
): Promise<DaemonAnswer> {
  await daemons[`${act}Daemon`](name);
  return describeDaemon(daemons, name);
}

export function describeDaemon(daemons: DaemonManager, name: string): DaemonAnswer {
  // Throws where there is no such daemon.
  const health = daemons.getDaemonHealth(name);
  const daemon = daemons.daemons().find((one) => one.name === name);
  if (daemon === undefined) throw new Error(`daemon ${name} has a health result but no record`);
  return { schema: "ringrift.daemon/1", daemon, health };
}

export function lastLines(daemons: DaemonManager, name: string, count: number): DaemonLogsAnswer {
  const { lines, ...rest } = daemons.logs(name);
  const last = count === 0 ? [] : lines.slice(-count);
  return { schema: "ringrift.daemon-logs/1", daemon: name, lines: last, ...rest };
}

/** One message of the mesh takes fewer lines than an agent keeps. */
function newestThatFit(answer: DaemonLogsAnswer): readonly DaemonLogLine[] {
  const { lines } = answer;
  let room = maxAnswerBytes - bytesOf({ ...answer, lines: [] });
  let first = lines.length;
  for (const line of lines.toReversed()) {
    // With the comma behind it.
    room -= bytesOf(line) + 1;
    if (room < 0) break;
    first -= 1;
  }
  return lines.slice(first);
}

function bytesOf(value: unknown): number {
  return Buffer.byteLength(JSON.stringify(value));
}
