import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { checksum } from "@ringrift/installer/archive";
import { expect, it, onTestFinished } from "vitest";
import { unpackNodeArchives } from "./node-archive.ts";
import { nodeVersion } from "./node-runtime.ts";

/** A binary for the other architecture is never executed, so a header is enough. */
const other = process.arch === "x64" ? "arm64" : "x64";
const header = Buffer.alloc(64);
header.write("\x7fELF", "latin1");
header.writeUInt16LE(other === "x64" ? 62 : 183, 18);
const [foreign, native] = [
  `node-v${nodeVersion}-linux-${other}`,
  `node-v${nodeVersion}-linux-${process.arch}`,
];

function archive(top: string, node: Buffer | null = header): string {
  const directory = mkdtempSync(join(tmpdir(), "node archive-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, top, "bin"), { recursive: true });
  if (node !== null) writeFileSync(join(directory, top, "bin/node"), node, { mode: 0o755 });
  writeFileSync(join(directory, top, "LICENSE"), "MIT");
  execFileSync("tar", ["-czf", `${top}.tar.gz`, top], { cwd: directory });
  return join(directory, `${top}.tar.gz`);
}
const unpack = (file: string, ...more: string[]) => unpackNodeArchives([file, ...more], dirname(file));

it("takes the binary unmodified, and records its origin", () => {
  const file = archive(foreign);
  writeFileSync(join(dirname(file), "SHASUMS256.txt"), `${checksum(file)}  ${foreign}.tar.gz\r\n`);
  const [runtime] = unpack(file);
  expect(runtime).toMatchObject({
    processor: other,
    version: nodeVersion,
    origin: expect.stringContaining(checksum(file)),
  });
  expect(readFileSync(runtime?.node ?? "")).toEqual(header);
});

it.each([
  ["contains Node 20.1.0", `node-v20.1.0-linux-${other}`, header],
  ["unsupported platform darwin-arm64", `node-v${nodeVersion}-darwin-arm64`, header],
  ["unsupported platform linux-x64-musl", `node-v${nodeVersion}-linux-x64-musl`, header],
  ["is not a Node binary archive", `node-v${nodeVersion}`, null],
  ["cannot be unpacked", foreign, null],
  [`not a Linux executable for ${other}`, foreign, Buffer.from("#!/bin/sh")],
  [`not a Linux executable for ${process.arch}`, native, header],
  [`instead of v${nodeVersion}`, native, readFileSync("/bin/true")],
])("rejects an archive: %s", (problem, top, node) => {
  expect(() => unpack(archive(top, node))).toThrow(problem);
});

it("rejects a missing, repeated, altered or truncated file", () => {
  const file = archive(foreign);
  expect(() => unpack(`${file}.absent`)).toThrow("does not exist");
  expect(() => unpack(file, file)).toThrow("one per architecture");
  writeFileSync(join(dirname(file), "SHASUMS256.txt"), `${"0".repeat(64)}  ${foreign}.tar.gz\n`);
  expect(() => unpack(file)).toThrow("matches no checksum");
  truncateSync(file, 100);
  expect(() => unpack(file)).toThrow("cannot be unpacked");
});
