#!/usr/bin/env node
import { setFlagsFromString } from "node:v8";
import { requireNode } from "@ringrift/program/internal/node-version";

requireNode(22, 13);
// By default, V8 lets the heap grow to four times its live size on a host with plenty of memory.
setFlagsFromString("--heap-growing-percent=110");
// Loaded only now, since what it imports needs the Node that was just asked for.
await import("./program.ts");
