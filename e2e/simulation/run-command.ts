import { execFile } from "node:child_process";

/** The output of `pnpm sim:cluster`, which runs faster in its own process than with Vitest's module loader. */
export function runCommand(options: string): Promise<string> {
  return new Promise((resolve) => {
    const main = `${import.meta.dirname}/main.ts`;
    execFile(process.execPath, [main, "--no-shrink", ...options.split(" ")], (_, stdout, stderr) =>
      resolve(stdout + stderr),
    );
  });
}
