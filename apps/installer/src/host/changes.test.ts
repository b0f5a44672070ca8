import fs from "node:fs";
import { join } from "node:path";
import { scratchDirectory } from "@ringrift/files/test-kit";
import { expect, it, vi } from "vitest";
import { Changes } from "./changes.ts";

it("replaces no file that it may not read, but allows a dry run", () => {
  const path = join(scratchDirectory(), "mesh.keys");
  const write = (isDryRun: boolean, text: string) => new Changes(isDryRun, vi.fn()).write(path, text, 0o600);
  write(false, "old");
  const read = vi.spyOn(fs, "readFileSync").mockImplementation(() => {
    throw Object.assign(new Error("EACCES"), { code: "EACCES", syscall: "open" });
  });
  expect(write(true, "new")).toBe(true);
  expect(() => write(false, "new")).toThrow("EACCES");
  read.mockRestore();
  expect(fs.readFileSync(path, "utf8")).toBe("old");
});
