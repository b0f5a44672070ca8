import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { readIfThere, writeDurably } from "./durable-file.ts";

it("a short write fails and keeps the previous file", () => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-durable-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, "vote.json");
  writeDurably(path, "previous");
  const script = `(await import("./durable-file.ts")).writeDurably(process.argv[1], "x".repeat(20_000))`;
  // A file size limit cuts a write short, as a nearly full disk does.
  const { stderr } = spawnSync(
    "/bin/sh",
    ["-c", 'ulimit -f 8; exec "$0" "$@"', process.execPath, "-e", script, path],
    {
      cwd: import.meta.dirname,
      env: {},
      encoding: "utf8",
    },
  );
  expect(stderr).toContain("EFBIG");
  expect(readIfThere(path)).toBe("previous");
  writeDurably(path, "next");
  expect(readIfThere(path)).toBe("next");
});
