import { spawn } from "node:child_process";
import type { Socket } from "node:net";
import { LineSplitter } from "@ringrift/files/internal";
import { guardGroup, releaseGroup } from "@ringrift/probe-kit/internal";
import type { JobUser } from "./job-user.ts";
import { readerName, readerProgram } from "./reader-program.ts";

export interface JobFile {
  /** A held file or, with `lookup`, the directory of a process in procfs. */
  readonly path: string;
  /** A path to resolve from the root or working directory of that process. */
  readonly lookup?: string | undefined;
  /** The file is read only if this user could read it. */
  readonly user: JobUser;
}

/** The last `maxBytes` between two offsets. In a file that is shorter than `from`, the range begins at 0. */
export interface FileRange {
  readonly from: number;
  readonly to?: number | undefined;
  readonly maxBytes: number;
}

export interface FilePart {
  /** Device and inode, which are the same in every mount namespace. */
  readonly id: string;
  readonly size: number;
  /** Unix timestamps in seconds, by the file system's clock. `createdAt` is 0 if it is not recorded. */
  readonly createdAt: number;
  readonly modifiedAt: number;
  /** The offset of `data`. */
  readonly start: number;
  readonly data: Buffer;
}

const flags = ["--jitless", "--max-semi-space-size=1", "--v8-pool-size=1"];

/** A child process that reads regular files, one at a time and in order. It never keeps the agent alive. */
export interface ReaderProcess {
  request(reads: readonly (JobFile & { readonly range: FileRange })[]): void;
  /** It exits once it has finished its current read. */
  close(): void;
  kill(): void;
}

/** @throws If the host lacks the memory or the file descriptors for another process. */
export function startReaderProcess(
  onPart: (part: FilePart | null) => void,
  onExit: () => void,
): ReaderProcess {
  const child = spawn(process.execPath, [...flags, "--eval", readerProgram], {
    stdio: ["pipe", "pipe", "ignore"],
    detached: true,
    cwd: "/",
    env: { LD_LIBRARY_PATH: process.env.LD_LIBRARY_PATH },
  });
  child.on("error", () => undefined);
  const { pid, stdin, stdout } = child;
  if (pid === undefined) throw new Error(`Failed to start ${readerName}.`);
  child.on("exit", () => {
    stdout.destroy();
    releaseGroup(pid);
    onExit();
  });
  child.unref();
  for (const pipe of [stdin, stdout]) (pipe as Socket).unref().on("error", () => undefined);
  const lines = new LineSplitter();
  stdout.on("data", (chunk: Buffer) => {
    for (const { text } of lines.push(chunk)) {
      const part: (Omit<FilePart, "data"> & { data: string }) | null = JSON.parse(text);
      onPart(part && { ...part, data: Buffer.from(part.data, "base64") });
    }
  });
  try {
    guardGroup(pid);
  } catch {
    // Unless it is blocked, it still exits with the agent, when its input closes.
  }
  return {
    request: (reads) => void stdin.write(reads.map((read) => `${JSON.stringify(read)}\n`).join("")),
    close() {
      stdin.destroy();
      stdout.destroy();
    },
    kill: () => void child.kill("SIGKILL"),
  };
}
