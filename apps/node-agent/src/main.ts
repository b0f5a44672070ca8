#!/usr/bin/env node
import { setFlagsFromString } from "node:v8";
import { requireNode } from "@ringrift/program/internal/node-version";

requireNode(22, 13);
// An agent does little and shares its host with training: memory before peak speed. Set here and not on a command line, so
// that they hold however it is started; see docs/internals/decisions/0010-agent-footprint.md.
for (const flag of [
  // `--max-semi-space-size` has no effect once V8 runs. This keeps the young generation at its first size.
  "--semi-space-growth-factor=1",
  "--no-opt",
  "--no-maglev",
  "--no-sparkplug",
  "--optimize-for-size",
  // Else a host with 8 GPUs has a full collection every 7 s. This saves a sixth of the CPU time there, for 3 MiB.
  "--heap-growing-percent=30",
  // One collection at idle frees the garbage of the start. Further ones cost CPU time and free nothing.
  "--memory-reducer-gc-count=1",
])
  setFlagsFromString(flag);
// Loaded only now, since what it imports needs the Node that was just asked for.
await import("./program.ts");
