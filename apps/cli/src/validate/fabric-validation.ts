import { fabricMatrix, problemText, startFabricRun } from "@ringrift/presentation/internal";
import { targetNodes } from "../ask/node-names.ts";
import { type CommandLine, interrupted, notice } from "../command-line.ts";
import { isNodeError } from "../each-node.ts";
import { fabricScreen } from "../screens/fabric-screen.ts";
import { type FollowedValidation, isRunning } from "./followed-validation.ts";
import { awaitResults } from "./remote-validation.ts";
import { postValidation, serversToAsk } from "./validation-requests.ts";

/** Runs `ringrift validate --fabric`, prints the matrix and sets the exit code. */
export async function validateFabric(
  line: CommandLine,
  words: readonly string[],
  by: string,
  label?: string,
): Promise<void> {
  const nodes = await targetNodes(line, words, label);
  const servers = await serversToAsk(line);
  const signal = interrupted();
  let status = "";
  const show = (text: string): void => {
    if (text !== status) notice(text);
    status = text;
  };
  const members = await startFabricRun(nodes, {
    signal,
    post: (node, action, body) => {
      show(`Starting a fabric test of ${nodes.length} nodes`);
      return postValidation(line, servers, node, action, { by, ...body });
    },
    explain: (error) => ({ code: isNodeError(error) ? String(error.cause) : "", text: problemText(error) }),
  });
  const onProgress = (runs: readonly FollowedValidation[]): void => {
    if (runs.some(isRunning)) show(fabricMatrix(runs).status);
  };
  const runs = members.map((member) => ({ ...member, seenAt: process.uptime() }));
  onProgress(runs);
  await awaitResults(line, runs, signal, {
    onProgress,
    screen: (all) => fabricScreen(fabricMatrix(all), line.isShort),
  });
}
