import { runWorker } from "./run-worker.ts";

// The entry point of a child worker. It has the privileges of its parent, so it can trust the argument.
await runWorker(() => JSON.parse(process.argv[2] ?? ""));
