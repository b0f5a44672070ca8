import { join } from "node:path";
import { createStateFile } from "@ringrift/program";
import type { z } from "zod";

type Options = Pick<Parameters<typeof createStateFile>[1], "clock" | "onProblem">;

/** The state files in an agent's data directory. */
export interface StateFiles {
  /** @param times The fields that hold a time. */
  open<Value extends object>(
    name: string,
    schema: z.ZodType<Value>,
    times?: readonly string[],
  ): ReturnType<typeof createStateFile<Value>>;
  /** One message for each file that has not been readable yet. */
  readProblems(): readonly string[];
}

export function createStateFiles(dataDir: string, options: Options): StateFiles {
  const problems: (() => string | null)[] = [];
  return {
    open: (name, schema, times = []) => {
      const file = createStateFile(join(dataDir, name), { ...options, schema, times });
      problems.push(file.readProblem);
      return file;
    },
    readProblems: () => problems.flatMap((problem) => problem() ?? []),
  };
}
