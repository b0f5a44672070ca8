import { setImmediate as nextTurn } from "node:timers/promises";
import { errorText } from "@ringrift/protocol";
import { SchedulerError } from "@ringrift/protocol/internal";
import { type CommandOptions, commandOutput } from "./command-output.ts";

const maxRecordBytes = 16 * 1024 * 1024;

/**
 * Yields a Slurm command's output, split at the separator. A large queue prints hundreds of megabytes, so only one
 * record is buffered.
 *
 * @throws SchedulerError
 */
export async function* streamRecords(
  command: string,
  args: readonly string[],
  separator: string,
  options: CommandOptions,
): AsyncGenerator<string> {
  try {
    let rest = Buffer.alloc(0);
    for await (const chunk of commandOutput(command, args, options)) {
      rest = Buffer.concat([rest, chunk]);
      for (let end = rest.indexOf(separator); end >= 0; end = rest.indexOf(separator)) {
        yield rest.toString("utf8", 0, end);
        rest = rest.subarray(end + separator.length);
      }
      if (rest.length > maxRecordBytes) throw new Error("a record exceeds 16 MiB");
      await nextTurn();
    }
    yield rest.toString();
  } catch (cause) {
    const reason = options.signal.aborted ? "timed out" : errorText(cause).replace(/\.$/, "");
    throw new SchedulerError(`Failed to query Slurm (${command}): ${reason}.`, {
      code: "SCHEDULER_FAILED",
      nextStep: "Run `scontrol ping` and `squeue` as the server's user.",
      cause,
    });
  }
}
