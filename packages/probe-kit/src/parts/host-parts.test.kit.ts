import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { type PartsFile, partsMemorySchema } from "./host-parts.ts";

export interface HostFolder {
  readonly procRoot: string;
  readonly sysRoot: string;
  /** Writes files below the folder, each with a line's end. */
  write(files: Readonly<Record<string, string>>): void;
  link(path: string, target: string): void;
  remove(path: string): void;
  /** What an agent that starts here finds of the one before. */
  partsFile(): PartsFile;
}

/** An empty host with `proc` and `sys`, for the time of a test. */
export function hostFolder(): HostFolder {
  const root = mkdtempSync(join(tmpdir(), "host-parts-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const path = join(root, "parts.json");
  const makeParent = (file: string): string => {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    return join(root, file);
  };
  return {
    procRoot: join(root, "proc"),
    sysRoot: join(root, "sys"),
    write: (files) => {
      for (const [file, text] of Object.entries(files)) writeFileSync(makeParent(file), `${text}\n`);
    },
    link: (file, target) => symlinkSync(target, makeParent(file)),
    remove: (file) => rmSync(join(root, file), { recursive: true }),
    partsFile: () => ({
      load: () => (existsSync(path) ? partsMemorySchema.parse(JSON.parse(readFileSync(path, "utf8"))) : null),
      save: (memory) => writeFileSync(path, JSON.stringify(memory)),
      flushed: async () => {},
    }),
  };
}
