import { setTimeout as sleep } from "node:timers/promises";
import { exitCodes } from "@ringrift/program/internal";
import { type AlertRow, type ReceiverRow, RingRiftError } from "@ringrift/protocol";
import {
  alertListSchema,
  type DrillAnswer,
  drillAnswerSchema,
  drillNames,
  drillSeconds,
  drills,
  leaderAnswerSchema,
  nearestName,
  type ReceiverList,
  receiverListSchema,
  shellWord,
} from "@ringrift/protocol/internal";
import { type Command, CommanderError, Option } from "commander";
import { type ClientOptions, getAnswer, postJson } from "../ask/client.ts";
import { targetNode } from "../ask/node-names.ts";
import { type CommandLine, examples, typed } from "../command-line.ts";
import { badValue, readDuration } from "../option-value.ts";
import { cleanText } from "../screens/clean-text.ts";
import { drillOutcome, drillSteps, withEarlierMessages } from "../screens/drill-steps.ts";
import { table } from "../screens/table.ts";

interface Options {
  readonly node?: string;
  readonly for: number;
}

const askEveryMs = 500;
/** An alert that has not come by then will not come. */
const patienceSeconds = 45;

export function addDrill(program: Command, line: CommandLine): void {
  program
    .command("drill [name]")
    .description("Test alert delivery with a simulated fault")
    .option("--node <id>", "Node to run the drill on (default: this host)")
    .addOption(
      new Option("--for <duration>", "Drill duration, from 20s to 1h")
        .argParser(readDuration("for"))
        .default(drillSeconds.standard, `${drillSeconds.standard}s`),
    )
    .addHelpText(
      "after",
      `
Omit the name to list available drills. Each drill sends a separate notification.
Restarting the agent cancels the drill. Exits with code 1 if the alert does not
fire or no notification is delivered.
${examples("ringrift drill", "ringrift drill xid79", "ringrift drill xid79 --node gpu-7 --for 5m")}`,
    )
    .action(async (name: string | undefined, options: Options) => {
      if (name === undefined) {
        line.print({ json: { schema: "ringrift.drills/1", drills }, screen: drillList() });
        return;
      }
      const answer = await begin(line, name, options);
      const { node, summary, seconds } = answer;
      printStep(line, `Injected fault "${summary}" on ${node} for ${seconds} s.`);
      const alert = await follow(line, answer);
      const { hasArrived, text, nextStep } = drillOutcome(alert, await askReceivers(line));
      if (line.asJson) line.print({ json: { ...answer, alert, message: { hasArrived, text } }, screen: "" });
      printStep(line, hasArrived ? cleanText(text) : `${cleanText(text)} ${nextStep}`);
      if (!hasArrived) process.exitCode = exitCodes.failed;
    });
}

function drillList(): string {
  const rows = Object.entries(drills).map(([name, meaning]) => [name, meaning]);
  return `${table(["DRILL", "SIMULATED FAULT"], rows)}\n\nDrills do not affect the node. To start one, run: ringrift drill xid79`;
}

async function begin(line: CommandLine, name: string, options: Options): Promise<DrillAnswer> {
  const drill = drillNames.find((known) => known === name.toLowerCase());
  if (drill === undefined) {
    const near = nearestName(name, drillNames);
    const hint = near === null ? `Available drills: ${drillNames.join(", ")}.` : `Did you mean ${near}?`;
    throw new CommanderError(exitCodes.usage, "drill", `Unknown drill ${name}. ${hint}`);
  }
  const seconds = options.for;
  if (seconds < drillSeconds.least || seconds > drillSeconds.most)
    throw badValue("for", `${seconds}s`, "a duration from 20s to 1h");
  const order = { drill, seconds };
  const node = options.node === undefined ? undefined : await targetNode(line, options.node);
  const answer =
    node === undefined
      ? await postJson("/v1/drill", line.agent(), order)
      : await line.change((server) => postJson(`/v1/nodes/${encodeURIComponent(node)}/drill`, server, order));
  return drillAnswerSchema.parse(answer);
}

/**
 * Prints each step of the alert as it happens.
 *
 * @throws RingRiftError where the alert does not come or does not end
 */
async function follow(line: CommandLine, { node, subject, seconds }: DrillAnswer): Promise<AlertRow> {
  const begunAt = performance.now();
  const path = `/v1/alerts?since=${Math.floor(Date.now() / 1000) - 60}&node=${encodeURIComponent(node)}`;
  let last: AlertRow | null = null;
  for (;;) {
    const { value } = await line.ask((server) => getAnswer(path, alertListSchema, server));
    const row = value.alerts.find((alert) => alert.kind === "drill" && alert.subject === subject);
    if (row !== undefined) {
      for (const step of drillSteps(last, row)) printStep(line, step);
      last = withEarlierMessages(last, row);
    }
    if (last?.state === "resolved") return last;
    const waited = (performance.now() - begunAt) / 1000;
    const isLate = waited > (last === null || last.state === "pending" ? 0 : seconds) + patienceSeconds;
    if (isLate) throw late(node, last, Math.round(waited));
    await sleep(askEveryMs);
  }
}

/** From the leader where it can be asked: it sends the messages, so it knows what each receiver answered. */
async function askReceivers(line: CommandLine): Promise<readonly ReceiverRow[]> {
  const list = (server: ClientOptions): Promise<ReceiverList> =>
    getAnswer("/v1/receivers", receiverListSchema, server);
  const ofLeader = line.servers().map(async (server) => {
    const { mesh } = await getAnswer("/v1/leader", leaderAnswerSchema, server);
    if (mesh.leaseAgeSeconds === null) throw new Error("this server is not the leader");
    return await list(server);
  });
  return (await Promise.any(ofLeader).catch(async () => (await line.ask(list)).value)).receivers;
}

function late(node: string, last: AlertRow | null, seconds: number): RingRiftError {
  const what =
    last === null
      ? `The drill on ${node} did not reach the servers within ${seconds} s.`
      : last.state === "pending"
        ? `The drill on ${node} did not fire an alert within ${seconds} s.`
        : `Alert ${last.id} did not resolve within ${seconds} s.`;
  return new RingRiftError(`${what} Real faults would be affected too.`, {
    code: "DRILL_FAILED",
    nextStep: `Check that the node is reporting and the cluster has a leader: ringrift node ${shellWord(node)}, ringrift leader`,
  });
}

function printStep(line: CommandLine, step: string): void {
  if (!line.asJson) process.stdout.write(`${new Date().toISOString().slice(11, 19)} UTC  ${typed(step)}\n`);
}
