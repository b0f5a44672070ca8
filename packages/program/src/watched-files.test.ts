import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { WatchedFiles } from "./watched-files.ts";

/** A certificate and its key, as Kubernetes mounts a Secret. */
function secret() {
  const folder = mkdtempSync(join(tmpdir(), "watched-"));
  let version = 0;
  const swap = (cert: string, key: string): void => {
    version += 1;
    mkdirSync(join(folder, `..${version}`));
    writeFileSync(join(folder, `..${version}/cert`), cert);
    writeFileSync(join(folder, `..${version}/key`), key);
    symlinkSync(`..${version}`, join(folder, "..new"));
    renameSync(join(folder, "..new"), join(folder, "..data"));
  };
  swap("cert 1", "key 1");
  const [cert, key] = [join(folder, "cert"), join(folder, "key")];
  symlinkSync("..data/cert", cert);
  symlinkSync("..data/key", key);
  const files = new WatchedFiles([cert, null, key]);
  const reload = vi.fn();
  const log = { info: vi.fn(), error: vi.fn() };
  const timers = vi.spyOn(globalThis, "setInterval");
  files.start(reload, log);
  const tick = timers.mock.lastCall?.[0];
  timers.mockRestore();
  onTestFinished(() => {
    files.stop();
    rmSync(folder, { recursive: true });
  });
  const look = async (times = 1): Promise<void> => {
    for (let done = 0; done < times; done += 1) await tick?.();
  };
  return { cert, key, swap, files, reload, log, look };
}

it("reloads once after Kubernetes swapped the files, and not for the same content", async () => {
  const { key, swap, reload, log, look } = secret();
  swap("cert 1", "key 1");
  await look(3);
  expect(reload).not.toHaveBeenCalled();
  swap("cert 1", "key 2");
  await look(5);
  expect(reload).toHaveBeenCalledOnce();
  expect(log.info.mock.calls).toEqual([[{ files: [key] }, "reloaded the changed files"]]);
});

it("waits until all files are the same at two looks", async () => {
  const { cert, key, reload, look } = secret();
  for (const [path, text] of [
    [cert, "ce"],
    [cert, "cert 2"],
    [key, "key 2"],
  ] as const) {
    writeFileSync(path, text);
    await look();
  }
  expect(reload).not.toHaveBeenCalled();
  await look();
  expect(reload).toHaveBeenCalledOnce();
});

it("logs a bad file once, and tries again at the next change", async () => {
  const { key, reload, log, look } = secret();
  reload.mockImplementationOnce(() => {
    throw new Error("no cluster key");
  });
  rmSync(key);
  await look(5);
  expect(log.error).toHaveBeenCalledOnce();
  writeFileSync(key, "key 2");
  await look(2);
  expect(log.info).toHaveBeenCalledOnce();
});

it("refuses a file that became empty", async () => {
  const { key, reload, log, look } = secret();
  writeFileSync(key, "");
  await look(5);
  expect(reload).not.toHaveBeenCalled();
  expect(log.error.mock.calls.map(([{ err }]) => err.message)).toEqual([`The file ${key} is empty.`]);
});

it("does not reload what SIGHUP has read, and reads no pipe", async () => {
  const { cert, key, files, reload, look } = secret();
  writeFileSync(cert, "cert 2");
  rmSync(key);
  execFileSync("mkfifo", [key]);
  files.markRead();
  await look(3);
  expect(reload).not.toHaveBeenCalled();
});

it("begins no look while another one waits for the disk, and reloads nothing after its stop", async () => {
  const { swap, files, reload, look } = secret();
  swap("cert 2", "key 2");
  await Promise.all([look(), look(), look()]);
  const last = look();
  files.stop();
  await last;
  expect(reload).not.toHaveBeenCalled();
});
