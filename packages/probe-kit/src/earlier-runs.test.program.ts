import { createProgramRunner } from "./program-run.ts";

// Runs the given program as a check does, to be killed while it waits for it.
process.on("SIGTERM", () => process.exit(0));
const [program = ""] = process.argv.slice(2);
const run = createProgramRunner({ program, timeoutMs: 60_000, nowSeconds: () => 0 });
await run([], new AbortController().signal);
