import { cpSync } from "node:fs";
import { join } from "node:path";
import { keepProgramsCurrent } from "./last-build.ts";

// Runs in the directory of an app before it is packed, and gives it a copy of the bundles.
keepProgramsCurrent();
cpSync(join(import.meta.dirname, "../dist"), "dist", { recursive: true });
