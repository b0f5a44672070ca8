import { createInterface } from "node:readline";
import { RingRiftError } from "@ringrift/protocol";
import { notice } from "../command-line.ts";

/** Asks on the terminal whether to proceed. @throws RingRiftError if the operator declines, or there is no terminal */
async function confirmAnyway(what: string, verb: string): Promise<void> {
  if (!process.stdin.isTTY)
    throw new RingRiftError(`${what} No changes were made.`, {
      code: "NOT_CONFIRMED",
      nextStep: `To ${verb.toLowerCase()} anyway, add --yes.`,
    });
  const reader = createInterface({ input: process.stdin, output: process.stderr });
  const answer = await new Promise<string>((resolve) => {
    // Ctrl-C and Ctrl-D leave the line unfinished.
    const stop = (): void => {
      process.stderr.write("\n");
      resolve("");
    };
    reader.once("close", stop);
    reader.question(`${what} ${verb} anyway? (y/N) `.trimStart(), (said) => {
      reader.off("close", stop);
      resolve(said);
    });
  });
  reader.close();
  if (!/^y(es)?$/i.test(answer.trim()))
    throw new RingRiftError("No changes were made.", { code: "NOT_CONFIRMED" });
}

/** Prints the warnings, and then asks on a terminal whether to proceed. Scripts proceed. @throws RingRiftError if the operator declines */
export async function confirmWarnings(
  warnings: readonly string[],
  verb: string,
  isConfirmed: boolean = false,
): Promise<void> {
  for (const warning of warnings) notice(`warning: ${warning}`);
  // The question goes to stderr, so a pipe such as `| tee` does not skip it.
  const isInteractive = process.stdin.isTTY && process.stderr.isTTY;
  if (warnings.length > 0 && isInteractive && !isConfirmed) await confirmAnyway("", verb);
}

type NodeRequest = (node: string, body: object) => Promise<unknown>;

/** Asks when the server requires confirmation, and applies the answer to the rest of the batch. */
export function confirmingOnce(post: NodeRequest, verb: string, isConfirmed: boolean = false): NodeRequest {
  let confirmed = isConfirmed;
  return async (node, body) => {
    try {
      return await post(node, { ...body, confirmed });
    } catch (error) {
      if (confirmed || !(error instanceof RingRiftError) || error.cause !== "MANY_DRAINED") throw error;
      await confirmAnyway(error.message, verb);
      confirmed = true;
      return await post(node, { ...body, confirmed });
    }
  };
}
