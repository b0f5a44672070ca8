import { mkdtempSync, openSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { writeFolder } from "./write-folder.ts";

it("replaces what differs in one step, leaves what is the same, and removes the rest", () => {
  const folder = mkdtempSync(join(tmpdir(), "ringrift-folder-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const write = (files: Record<string, string>): void => writeFolder(folder, new Map(Object.entries(files)));
  write({ "./same.js": "same", "main.js": "old", "gone.js": "gone" });
  const { ino } = statSync(join(folder, "same.js"));
  const opened = openSync(join(folder, "main.js"), "r");

  write({ "./same.js": "same", "main.js": "#!/bin/sh" });
  expect(readdirSync(folder).sort()).toEqual(["main.js", "same.js"]);
  expect(statSync(join(folder, "same.js")).ino).toBe(ino);
  expect(readFileSync(opened, "utf8")).toBe("old");
  expect(statSync(join(folder, "main.js")).mode & 0o777).toBe(0o755);
});
