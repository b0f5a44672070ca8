import { setTimeout as sleep } from "node:timers/promises";
import { bandwidthText } from "@ringrift/presentation/internal";
import { exitCodes } from "@ringrift/program";
import { RingRiftError } from "@ringrift/protocol";
import {
  outcomeLabels,
  problemText,
  shellWord,
  type ValidationAnswer,
  type ValidationList,
  validationAnswerSchema,
  validationListSchema,
  validationText,
} from "@ringrift/protocol/internal";
import { getAnswer, postJson } from "../ask/client.ts";
import { targetNodes } from "../ask/node-names.ts";
import { askUpgraded } from "../ask/upgraded-server.ts";
import { type CommandLine, interrupted, notice } from "../command-line.ts";
import { forEachNode, isNodeError } from "../each-node.ts";
import { table, wrap } from "../screens/table.ts";
import { validationScreen } from "../screens/validation-screen.ts";
import { validationExitCodes } from "./exit-code.ts";
import { type FollowedValidation, follow, isRunning, outcomeOf } from "./followed-validation.ts";

const pollMs = 1000;
const concurrentStarts = 8;
/** A server queries the scheduler, and then the node inspects its processes. */
const requestTimeoutMs = 45_000;

/** Validates the nodes in parallel, prints their results and sets the exit code. */
export async function validateNodes(
  line: CommandLine,
  words: readonly string[],
  by: string,
  label?: string,
): Promise<void> {
  const nodes = await targetNodes(line, words, label);
  const servers = await serversToAsk(line);
  const signal = interrupted();
  let runs: FollowedValidation[] = [];
  for (let first = 0; first < nodes.length && !signal.aborted; first += concurrentStarts) {
    const batch = nodes.slice(first, first + concurrentStarts);
    runs.push(
      ...(await Promise.all(batch.map((node) => started(node, post(line, servers, node, "validate", by))))),
    );
  }
  while (runs.some(isRunning) && !signal.aborted) {
    await sleep(pollMs);
    runs = await poll(line, runs);
  }
  if (signal.aborted) {
    const running = runs.filter(isRunning).map(({ node }) => shellWord(node));
    if (running.length > 0)
      notice(`The tests continue. To stop them: ringrift validate --abort ${running.join(" ")}`);
    process.exitCode = exitCodes.interrupted;
    return;
  }
  const results = runs.map((run) => ({
    node: run.node,
    outcome: outcomeOf(run),
    validation: run.validation,
    error: run.error,
  }));
  const worst = (["failed", "could_not_test"] as const).find((outcome) =>
    runs.map(outcomeOf).includes(outcome),
  );
  const exitCode = validationExitCodes[worst ?? "passed"];
  line.print({
    json: { schema: "ringrift.validation-results/1", results, exitCode },
    screen: resultsScreen(runs),
  });
  process.exitCode = exitCode;
}

export async function abortValidations(
  line: CommandLine,
  words: readonly string[],
  by: string,
  label?: string,
): Promise<void> {
  const servers = await serversToAsk(line);
  await forEachNode(line, words, { label }, async (node) => {
    const answer = await post(line, servers, node, "validate/abort", by);
    const text =
      answer.validation.result === null ? "The tests are stopping." : validationText(answer.validation);
    return { json: answer, screen: `${node}  ${text}` };
  });
}

function list(line: CommandLine): Promise<{ readonly server: string; readonly value: ValidationList }> {
  return askUpgraded(line, "validating nodes", (server) =>
    getAnswer("/v1/validations", validationListSchema, server),
  );
}

/** The first is known to respond. */
async function serversToAsk(line: CommandLine): Promise<readonly string[]> {
  return [...new Set([(await list(line)).server, ...line.servers().map(({ server }) => server)])];
}

/** Tries one server at a time, because a parallel request could start the tests a second time. */
async function post(
  line: CommandLine,
  servers: readonly string[],
  node: string,
  action: string,
  by: string,
): Promise<ValidationAnswer> {
  const path = `/v1/nodes/${encodeURIComponent(node)}/${action}`;
  const errors: unknown[] = [];
  for (const server of servers)
    try {
      return validationAnswerSchema.parse(
        await line.change((each) => postJson(path, each, { by }), { server, timeoutMs: requestTimeoutMs }),
      );
    } catch (error) {
      if (!(error instanceof RingRiftError) || !["NOT_NOW", "SERVER_UNREACHABLE"].includes(error.code))
        throw error;
      errors.push(error);
    }
  throw errors[0];
}

async function started(node: string, request: Promise<ValidationAnswer>): Promise<FollowedValidation> {
  try {
    const { validation } = await request;
    notice(`${node}  ${validationText(validation)}`);
    return { node, validation, error: null, seenAt: process.uptime() };
  } catch (error) {
    if (!isNodeError(error)) throw error;
    return { node, validation: null, error: problemText(error), seenAt: 0 };
  }
}

/** Prints each change of progress. The tests outlive a server restart, so a failed request is not fatal. */
async function poll(line: CommandLine, runs: readonly FollowedValidation[]): Promise<FollowedValidation[]> {
  const answer = await list(line).catch(() => null);
  const listed = new Map(answer?.value.validations.map((each) => [each.node, each]));
  return runs.map((before) => {
    const run = follow(before, listed.get(before.node), process.uptime());
    if (statusOf(run) !== statusOf(before)) notice(`${run.node}  ${statusOf(run)}`);
    return run;
  });
}

function statusOf(run: FollowedValidation): string {
  return isRunning(run) && run.validation !== null ? validationText(run.validation) : "Finished";
}

/** Details for a single node or those that did not pass, and a summary of several. */
function resultsScreen(runs: readonly FollowedValidation[]): string {
  const details = runs
    .filter((run) => runs.length === 1 || outcomeOf(run) !== "passed")
    .map(
      ({ node, validation, error }) =>
        `${node}\n${validation?.result ? validationScreen(validation.result) : wrap(`${outcomeLabels.could_not_test}: ${error}`, 0)}`,
    );
  const rows = runs.map((run) => {
    const { bandwidth, tests = [], notes: own = [] } = run.validation?.result ?? {};
    const notes = [...tests.flatMap((test) => test.notes), ...own].map((note) => `Note: ${note}`);
    return [
      run.node,
      outcomeLabels[outcomeOf(run)],
      [...(bandwidth ? [bandwidthText(bandwidth)] : []), ...notes].join("\n"),
    ];
  });
  return [...details, ...(runs.length > 1 ? [table(["NODE", "RESULT", "DETAILS"], rows)] : [])].join("\n\n");
}
