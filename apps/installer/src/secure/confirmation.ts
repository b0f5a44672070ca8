import { createInterface } from "node:readline/promises";
import { RingRiftError } from "@ringrift/protocol";

/** Prints the warning to stderr, which keeps `--json` output parsable. @throws RingRiftError unless the operator agrees */
export async function confirm(warning: readonly string[], isConfirmed: boolean): Promise<void> {
  console.error(`${warning.map((line) => line.replace(/\p{Cc}/gu, "?")).join("\n")}\n`);
  if (isConfirmed) return;
  if (!process.stdin.isTTY)
    throw new RingRiftError("No changes were made. Run this command in a terminal, or add --yes.", {
      code: "REFUSED",
    });
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D mean no.
  const reply = await terminal.question("Type yes to continue: ").catch(() => "");
  terminal.close();
  if (reply.trim().toLowerCase() !== "yes")
    throw new RingRiftError("No changes were made.", { code: "REFUSED" });
}
