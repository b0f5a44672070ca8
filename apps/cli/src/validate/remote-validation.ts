import { setTimeout as sleep } from "node:timers/promises";
import { bandwidthText, outcomeLabels, problemText, validationText } from "@ringrift/presentation/internal";
import { exitCodes } from "@ringrift/program/internal";
import { shellWord, type ValidationAnswer } from "@ringrift/protocol/internal";
import { targetNodes } from "../ask/node-names.ts";
import { type CommandLine, interrupted, notice } from "../command-line.ts";
import { forEachNode, isNodeError } from "../each-node.ts";
import { table, wrap } from "../screens/table.ts";
import { validationScreen } from "../screens/validation-screen.ts";
import { validationExitCodes } from "./exit-code.ts";
import { type FollowedValidation, follow, isRunning, outcomeOf } from "./followed-validation.ts";
import { listValidations, postValidation, serversToAsk } from "./validation-requests.ts";

const pollMs = 1000;
/** The list has up to 3 kB per node, so a long one is requested less often. */
const pollMsPerNode = 5;
const concurrentStarts = 8;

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
  const runs: FollowedValidation[] = [];
  for (let first = 0; first < nodes.length && !signal.aborted; first += concurrentStarts) {
    const batch = nodes.slice(first, first + concurrentStarts);
    runs.push(
      ...(await Promise.all(
        batch.map((node) => started(node, postValidation(line, servers, node, "validate", { by }))),
      )),
    );
  }
  await awaitResults(line, runs, signal, { onProgress: printChanges, screen: resultsScreen });
}

interface Display {
  readonly onProgress: (runs: readonly FollowedValidation[], before: readonly FollowedValidation[]) => void;
  readonly screen: (runs: readonly FollowedValidation[]) => string;
}

/** Follows started validations, prints their results and sets the exit code. */
export async function awaitResults(
  line: CommandLine,
  initial: readonly FollowedValidation[],
  signal: AbortSignal,
  { onProgress, screen }: Display,
): Promise<void> {
  let runs = initial;
  let waitMs = pollMs;
  while (runs.some(isRunning) && (await sleep(waitMs, true, { signal }).catch(() => false))) {
    // The tests outlive a server restart, so a failed request is not fatal.
    const answer = await listValidations(line).catch(() => null);
    const listed = new Map(answer?.value.validations.map((each) => [each.node, each]));
    const before = runs;
    runs = before.map((run) => follow(run, listed.get(run.node), process.uptime()));
    onProgress(runs, before);
    waitMs = Math.max(pollMs, pollMsPerNode * Math.max(runs.length, listed.size));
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
    screen: screen(runs),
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
    const answer = await postValidation(line, servers, node, "validate/abort", { by });
    const text =
      answer.validation.result === null ? "The tests are stopping." : validationText(answer.validation);
    return { json: answer, screen: `${node}  ${text}` };
  });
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

function printChanges(runs: readonly FollowedValidation[], before: readonly FollowedValidation[]): void {
  for (const [at, run] of runs.entries())
    if (statusOf(run) !== statusOf(before[at] ?? run)) notice(`${run.node}  ${statusOf(run)}`);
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
