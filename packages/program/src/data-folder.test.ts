import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { makeDataFolder } from "./data-folder.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-folder-"));
afterAll(() => rmSync(directory, { recursive: true }));

it("a data folder is made once, however many parts of a program need it at the same moment", async () => {
  for (let round = 0; round < 20; round += 1) {
    const path = join(directory, `${round}`, "a", "b", "c");
    await Promise.all([path, join(path, "d"), path, join(path, "d")].map(makeDataFolder));
    expect(statSync(join(path, "d")).mode & 0o777).toBe(0o700);
  }
});

it.runIf(process.platform === "linux")("a data folder where none can be made is an error", async () => {
  await expect(makeDataFolder("/proc/nothing/here")).rejects.toThrow("Failed to create a directory in /proc");
});
