import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, expect, it } from "vitest";

const client = fileURLToPath(new URL("../../clients/python/", import.meta.url));
const script = join(client, "tests/ways_to_read.py");
const folder = mkdtempSync(join(tmpdir(), "ringrift-loaders-"));
const agent = join(folder, "runs");
mkdirSync(agent);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Reads PyTorch's loaders in all ways. Debian brings PyTorch for this Python alone. */
function read(how: "plain" | "watched", runs: string): unknown {
  const env = { PYTHONPATH: client, PYTHONDONTWRITEBYTECODE: "1", RINGRIFT_RUNS: runs };
  return JSON.parse(execFileSync("/usr/bin/python3", [script, how, "torch"], { encoding: "utf8", env }));
}

it("PyTorch's loaders and their workers, which are no ranks, do the same when they are watched", () => {
  const plain = read("plain", agent);
  expect(JSON.stringify(plain)).not.toContain("Traceback");
  expect(read("watched", agent)).toEqual(plain);
  expect(readdirSync(agent)).toHaveLength(1);
  expect(read("watched", join(folder, "missing"))).toEqual(plain);
});
