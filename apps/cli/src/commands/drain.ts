import { createInterface } from "node:readline";
import { exitCodes } from "@ringrift/program";
import {
  type DrainAnswer,
  drainAnswerSchema,
  drainAnswerText,
  drainListSchema,
  RingRiftError,
  type SchedulerAccess,
} from "@ringrift/protocol";
import type { Command } from "commander";
import { type ClientOptions, getAnswer, postJson } from "../ask/client.ts";
import { type LabelOption, labelOption } from "../ask/node-label.ts";
import { byOption } from "../ask/operator-name.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { forEachNode } from "../each-node.ts";
import { dateTime } from "../screens/table.ts";

interface Options extends LabelOption {
  readonly by: string;
}

/** The commands of a busy job scheduler take seconds, and a server needs several of them. */
const longestAnswerMs = 30_000;

export function addDrain(program: Command, line: CommandLine): void {
  program
    .command("drain [nodes...]")
    .addOption(labelOption())
    .description("Drain nodes in Slurm or Kubernetes; running jobs continue")
    .requiredOption("--reason <text>", "Reason shown with the node (one line, up to 200 characters)")
    .addOption(byOption())
    .option("--yes", "Skip confirmation when more than 10% of nodes would be drained")
    .addHelpText(
      "after",
      `
Nodes that are already drained are left unchanged. In non-interactive use,
draining more than 10% of nodes requires --yes.
Exits with code 0 only if all specified nodes are drained.
${examples('ringrift drain gpu-7 --reason "new fans"', "ringrift drain 'gpu-[07-10]' --reason \"rack r12\"")}`,
    )
    .action(
      async (
        nodes: readonly string[],
        { reason, by, label, yes = false }: Options & { readonly reason: string; readonly yes?: boolean },
      ) => {
        let confirmed = yes;
        const send = orders(line, "drain");
        await changeAll(line, nodes, label, "drain", async (node, others) => {
          try {
            return await send(node, { reason, by, confirmed, others });
          } catch (error) {
            if (!(error instanceof RingRiftError) || error.cause !== "MANY_DRAINED") throw error;
            await assertWanted(error.message);
            confirmed = true;
            return await send(node, { reason, by, confirmed });
          }
        });
      },
    );
}

export function addUndrain(program: Command, line: CommandLine): void {
  program
    .command("undrain [nodes...]")
    .addOption(labelOption())
    .description("Return drained nodes to service")
    .addHelpText("after", examples("ringrift undrain gpu-7"))
    .action(async (nodes: readonly string[], { label }: LabelOption) => {
      const send = orders(line, "undrain");
      await changeAll(line, nodes, label, "undrain", (node) => send(node, {}));
    });
}

type Order = "drain" | "undrain";

/** Goes on after a node that is refused, and says what became of each. */
async function changeAll(
  line: CommandLine,
  named: readonly string[],
  label: string | undefined,
  order: Order,
  change: (node: string, others: readonly string[]) => Promise<DrainAnswer>,
): Promise<void> {
  await forEachNode(
    line,
    named,
    { schema: "ringrift.drain-answers/1", label },
    async (node, index, nodes) => {
      const answer = await change(node, nodes.slice(index + 1));
      if ((answer.drain === null) === (order === "drain")) process.exitCode = exitCodes.failed;
      return { json: answer, screen: answerText(answer, order) };
    },
  );
}

function answerText(answer: DrainAnswer, order: Order): string {
  return `${answer.node}  ${drainAnswerText(answer, order, dateTime)}`;
}

/** Sends orders to one server. A second one that is asked meanwhile would find the node half changed, and refuse it. */
function orders(line: CommandLine, order: Order): (node: string, body: object) => Promise<DrainAnswer> {
  let found: Promise<string> | null = null;
  return async (node, body) => {
    found ??= findServer(line);
    const only = { server: await found, timeoutMs: longestAnswerMs };
    const path = `/v1/nodes/${encodeURIComponent(node)}/${order}`;
    const answer = await line.change((server) => postJson(path, server, body), only);
    return drainAnswerSchema.parse(answer);
  };
}

/** The address of a server that can drain nodes. @throws RingRiftError that says why none can */
async function findServer(line: CommandLine): Promise<string> {
  let why: Pick<SchedulerAccess, "problem" | "nextStep"> = noScheduler;
  const ask = async (server: ClientOptions): Promise<void> => {
    const { schedulers } = await getAnswer("/v1/drains", drainListSchema, server);
    if (schedulers.some(({ problem }) => problem === null)) return;
    // A job scheduler with a problem says more than none.
    [why = why] = schedulers;
    throw new RingRiftError("This server cannot drain nodes.", { code: "NOT_NOW" });
  };
  try {
    return (await line.ask(ask)).server;
  } catch (error) {
    if (!(error instanceof RingRiftError) || error.code !== "NOT_NOW") throw error;
    const { problem, nextStep } = why;
    throw new RingRiftError(problem ?? "", {
      code: "NO_SCHEDULER",
      ...(nextStep === null ? {} : { nextStep }),
    });
  }
}

const noScheduler = {
  problem: "Draining is unavailable: no reachable server has access to Slurm or Kubernetes.",
  nextStep: "Drain the node directly in the scheduler. With the Helm chart, set servers.drain=true.",
};

/** Asks the person at the terminal. @throws RingRiftError where that is not wanted, or nobody is there */
async function assertWanted(what: string): Promise<void> {
  if (!process.stdin.isTTY)
    throw new RingRiftError(`${what} No changes were made.`, {
      code: "NOT_CONFIRMED",
      nextStep: "To drain anyway, add --yes.",
    });
  const reader = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await new Promise<string>((resolve) => {
    // Ctrl-C and Ctrl-D leave the line unfinished.
    const stop = (): void => {
      process.stderr.write("\n");
      resolve("");
    };
    reader.once("close", stop);
    reader.question(`${what} Drain anyway? (y/N) `, (said) => {
      reader.off("close", stop);
      resolve(said);
    });
  });
  reader.close();
  if (!/^y(es)?$/i.test(answer.trim()))
    throw new RingRiftError("No changes were made.", { code: "NOT_CONFIRMED" });
}
