import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { replaceFile, replaceFileSync } from "./replace-file.ts";
import { scratchDirectory } from "./unreadable.test.kit.ts";

let path = "";
beforeEach(() => {
  path = join(scratchDirectory(), "state");
  fs.writeFileSync(path, "old");
});
afterEach(() => vi.restoreAllMocks());

const read = (): string => fs.readFileSync(path, "utf8");
const modeOf = (file: string): number => fs.statSync(file).mode & 0o777;
const fail = (code: string): never => {
  throw Object.assign(new Error(code), { code });
};

function expectOnly(content: string): void {
  expect([read(), fs.readdirSync(dirname(path))]).toEqual([content, ["state"]]);
}

async function onSync(listener: (kind: string) => unknown): Promise<void> {
  const call = (fd: number): void => void listener(fs.fstatSync(fd).isFile() ? "file" : "directory");
  const handle = await fs.promises.open(path);
  await handle.close();
  vi.spyOn(fs, "fsyncSync").mockImplementation(call);
  vi.spyOn(Object.getPrototypeOf(handle), "sync").mockImplementation(async function (this: unknown) {
    call((this as typeof handle).fd);
  });
}

describe.each(Object.entries({ replaceFile, replaceFileSync }))("%s", (name, implementation) => {
  const replace = async (options = {}) => implementation(path, "new", options);
  const write = `(await import("./replace-file.ts")).${name}(process.argv[1], "x".repeat(20_000))`;
  const shell = (script: string) => ["-c", script, process.execPath, write, path, dirname(path)];
  const child = { cwd: import.meta.dirname, encoding: "utf8" } as const;

  it("syncs the file before the rename, and the directory after it", async () => {
    const steps: string[] = [];
    await onSync((kind) => steps.push(`${kind} ${read()}`));
    await replace();
    expect(steps).toEqual(["file old", "directory new"]);
    expectOnly("new");
  });

  it("keeps the old file after a short write", () => {
    expect(spawnSync("sh", shell('ulimit -f 8; "$0" -e "$1" "$2"'), child).stderr).toContain("EFBIG");
    expectOnly("old");
  });

  it("keeps the old file on a full disk", ({ skip }) => {
    const script =
      'mount -t tmpfs -o size=8k tmpfs "$3" || exit; echo old > "$2"; "$0" -e "$1" "$2"; cat "$3"/*';
    const { status, stdout, stderr } = spawnSync("unshare", ["-m", "sh", ...shell(script)], child);
    skip(status !== 0 && !stderr?.includes("ENOSPC"), "requires permission to mount");
    expect([stdout, stderr]).toEqual(["old\n", expect.stringContaining("ENOSPC")]);
  });

  it.each([
    ["file", "old"],
    ["directory", "new"],
  ])("fails if the %s cannot be synced, and leaves the %s content", async (failing, content) => {
    await onSync((kind) => kind === failing && fail("EIO"));
    await expect(replace()).rejects.toThrow("EIO");
    expectOnly(content);
  });

  it("works on a file system without directory sync", async () => {
    await onSync((kind) => kind === "directory" && fail("EINVAL"));
    await replace();
    expectOnly("new");
  });

  it("keeps the old file if the rename fails", async () => {
    vi.spyOn(fs, "renameSync").mockImplementation(() => fail("EIO"));
    vi.spyOn(fs.promises, "rename").mockImplementation(async () => fail("EIO"));
    await expect(replace()).rejects.toThrow("EIO");
    expectOnly("old");
  });

  it("does not inherit the mode of a leftover temporary file", async () => {
    fs.writeFileSync(`${path}.new`, "leftover", { mode: 0o644 });
    await replace();
    expect(modeOf(path)).toBe(0o600);
    expectOnly("new");
  });

  it("applies a mode regardless of the umask", async () => {
    const umask = process.umask(0o077);
    onTestFinished(() => void process.umask(umask));
    await replace({ mode: 0o644 });
    expect(modeOf(path)).toBe(0o644);
  });
});

it.runIf(process.getuid?.() === 0)("keeps the file private until it has its owner", () => {
  const owner = { uid: 1234, gid: 5678 };
  replaceFileSync(path, (temporary) => expect(modeOf(temporary)).toBe(0o600), { mode: 0o640, owner });
  expect(fs.statSync(path)).toMatchObject({ ...owner, mode: 0o100640 });
});

it("does not wait for the disk if the file need not be durable", async () => {
  await onSync(() => fail("EIO"));
  await replaceFile(path, ["n", "ew"], { durable: false });
  expectOnly("new");
});
