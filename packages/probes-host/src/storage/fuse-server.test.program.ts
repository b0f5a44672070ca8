// A file system of "another host" for tests: node fuse-server.test.program.ts FOLDER TOTAL_BLOCKS FREE_BLOCKS [SOURCE]
// It mounts itself with the program mount, as root, and answers only how much room it has. Stopped with SIGSTOP, it hangs as a server does.
// While there is a file FOLDER.hold it keeps the questions that it has read. Who asked cannot even be killed then.
// Mounted on a regular file, it is an empty file.
import { spawnSync } from "node:child_process";
import { existsSync, openSync, readSync, statSync, writeSync } from "node:fs";

const [folder = "", total = "0", free = "0", source = ""] = process.argv.slice(2);
const mode = statSync(folder).isFile() ? 0o100000 : 0o40000;
const device = openSync("/dev/fuse", "r+");
// Without a source it belongs to a user, and other agents of this machine leave it alone.
const options = `fd=3,rootmode=${mode.toString(8)},user_id=${source === "" ? 1000 : 0},group_id=0,allow_other`;
const mounted = spawnSync("mount", ["-i", "-t", "fuse.share", "-o", options, source || "test", folder], {
  stdio: ["ignore", "inherit", "inherit", device],
});
if (mounted.status !== 0) process.exit(1);

const calls = { forget: 2, getAttributes: 3, space: 17, begin: 26, interrupt: 36, forgetMany: 42 };
const notSupported = -38;
const blockBytes = 4096;

function answerTo(call: number): Buffer | null {
  if (call === calls.begin) {
    const body = Buffer.alloc(64);
    // Version 7.31 of the protocol, and the size of a write.
    body.writeUInt32LE(7, 0);
    body.writeUInt32LE(31, 4);
    body.writeUInt32LE(blockBytes, 20);
    return body;
  }
  if (call === calls.getAttributes) {
    const body = Buffer.alloc(104);
    body.writeBigUInt64LE(1n, 16);
    body.writeUInt32LE(mode | 0o755, 16 + 60);
    body.writeUInt32LE(2, 16 + 64);
    return body;
  }
  if (call !== calls.space) return null;
  const body = Buffer.alloc(80);
  [total, free, free].forEach((blocks, index) => {
    body.writeBigUInt64LE(BigInt(blocks), 8 * index);
  });
  body.writeUInt32LE(blockBytes, 40);
  body.writeUInt32LE(255, 44);
  body.writeUInt32LE(blockBytes, 48);
  return body;
}

const request = Buffer.alloc(1024 * 1024);
for (;;) {
  try {
    readSync(device, request, 0, request.length, null);
  } catch {
    // Unmounted.
    process.exit(0);
  }
  const call = request.readUInt32LE(4);
  if ([calls.forget, calls.interrupt, calls.forgetMany].includes(call)) continue;
  while (existsSync(`${folder}.hold`)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
  const body = answerTo(call) ?? Buffer.alloc(0);
  const head = Buffer.alloc(16);
  head.writeUInt32LE(16 + body.length, 0);
  head.writeInt32LE(body.length === 0 ? notSupported : 0, 4);
  request.copy(head, 8, 8, 16);
  writeSync(device, Buffer.concat([head, body]));
}
