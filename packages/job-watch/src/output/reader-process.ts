import { spawn } from "node:child_process";
import type { Socket } from "node:net";
import { guardGroup, releaseGroup } from "@ringrift/probe-kit/internal";
import { O_PATH } from "./held-file.ts";

export const readerName = "ringrift-output";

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

// Each read opens the file again, which makes NFS revalidate its cached size.
const program = `
process.title = "${readerName}";
const fs = require("node:fs");
function withFile(path, flags, use) {
  const fd = fs.openSync(path, flags);
  try { return use(fd); } finally { fs.closeSync(fd); }
}
function read(fd, { from, to = Infinity, maxBytes }) {
  const { dev, ino, size, birthtimeMs, mtimeMs } = fs.fstatSync(fd);
  const end = Math.min(size, to);
  const start = Math.max(size < from ? 0 : from, end - maxBytes);
  const buffer = Buffer.allocUnsafe(Math.max(0, end - start));
  const data = buffer.toString("base64", 0, fs.readSync(fd, buffer, 0, buffer.length, start));
  return { id: dev + ":" + ino, size, createdAt: birthtimeMs / 1000, modifiedAt: mtimeMs / 1000, start, data };
}
function answer(request) {
  try {
    return withFile(request.path, ${O_PATH}, (held) =>
      fs.fstatSync(held).isFile() ? withFile("/proc/self/fd/" + held, "r", (fd) => read(fd, request)) : null);
  } catch { return null; }
}
const input = Buffer.alloc(65536);
for (let rest = "", length; (length = fs.readSync(0, input)) > 0; ) {
  const lines = (rest + input.toString("latin1", 0, length)).split("\\n");
  rest = lines.pop();
  for (const line of lines) fs.writeFileSync(1, JSON.stringify(answer(JSON.parse(Buffer.from(line, "latin1")))) + "\\n");
}`;
const flags = ["--jitless", "--max-semi-space-size=1", "--v8-pool-size=1"];

/** A child process that reads regular files, one at a time and in order. It never keeps the agent alive. */
export interface ReaderProcess {
  request(reads: readonly { readonly path: string; readonly range: FileRange }[]): void;
  /** It exits once it has finished its current read. */
  close(): void;
  kill(): void;
}

/** @throws If the host lacks the memory or the file descriptors for another process. */
export function startReaderProcess(
  onPart: (part: FilePart | null) => void,
  onExit: () => void,
): ReaderProcess {
  const child = spawn(process.execPath, [...flags, "--eval", program], {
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
  let rest = "";
  stdout.on("data", (chunk: Buffer) => {
    const lines = chunk.toString("latin1").split("\n");
    lines[0] = rest + lines[0];
    rest = lines.pop() ?? "";
    for (const line of lines) {
      const part: (Omit<FilePart, "data"> & { data: string }) | null = JSON.parse(line);
      onPart(part && { ...part, data: Buffer.from(part.data, "base64") });
    }
  });
  try {
    guardGroup(pid);
  } catch {
    // Unless it is blocked, it still exits with the agent, when its input closes.
  }
  return {
    request: (reads) =>
      void stdin.write(reads.map(({ path, range }) => `${JSON.stringify({ path, ...range })}\n`).join("")),
    close() {
      stdin.destroy();
      stdout.destroy();
    },
    kill: () => void child.kill("SIGKILL"),
  };
}
