import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { makeUnreadable, scratchDirectory } from "@ringrift/files/test-kit";
import { parseServers } from "@ringrift/mesh";
import { expect, it, onTestFinished } from "vitest";
import { voterId } from "./voter-id.ts";

const facts = { host: "0.0.0.0", port: 8790, nodeId: "b", localAddresses: ["10.0.0.2", "10.1.0.2"] };

function voterWith(hosts: readonly string[], files: readonly string[] = []): string {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-voter-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  for (const file of files) writeFileSync(join(directory, file), "");
  return voterId(parseServers(hosts.map((host) => `ws://${host}:8790/mesh`).join()), facts, directory).self;
}

it("a server votes under the id of its entry, and without one under its node id", () => {
  expect(voterWith(["10.0.0.1", "10.0.0.2"])).toBe("10.0.0.2:8790");
  expect(voterWith(["10.0.0.1"])).toBe("b");
});

it("a server keeps the id under which it has voted when its settings get an entry for it", () => {
  expect(voterWith(["10.0.0.2"], ["vote-b.json"])).toBe("b");
  expect(voterWith(["10.0.0.2"], ["vote-b.json", "vote-10.0.0.2%3A8790.json"])).toBe("10.0.0.2:8790");
});

it("several entries that may be this server are an error", () => {
  expect(() => voterWith(["10.0.0.2", "10.1.0.2"])).toThrow(/Multiple server list entries/);
});

it.each([
  ["vote-b.json", "restart the server"],
  ["vote-10.0.0.2%3A8790.json", null],
])("confirms a guessed ID against %s once the directory is readable", (file, problem) => {
  const directory = scratchDirectory();
  writeFileSync(join(directory, file), "");
  const restore = makeUnreadable(directory);
  const { confirmSelf } = voterId(parseServers("ws://10.0.0.2:8790/mesh"), facts, directory);
  expect(confirmSelf).toThrow("ELOOP");
  restore();
  if (problem === null) expect(confirmSelf).not.toThrow();
  else expect(confirmSelf).toThrow(problem);
});
