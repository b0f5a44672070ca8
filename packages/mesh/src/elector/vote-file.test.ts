import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openVoteFile } from "./vote-file.ts";

let directory: string;
const problems: string[] = [];
const damage = (problem: string): unknown => problems.push(problem);
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-vote-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

describe("a vote file", () => {
  it("is none before the first write, and what was written afterwards", () => {
    const file = openVoteFile(join(directory, "new"), "a", damage);
    expect(file.read()).toBeNull();
    file.write({ term: 3, votedFor: "b" });
    expect(openVoteFile(join(directory, "new"), "a", damage).read()).toEqual({ term: 3, votedFor: "b" });
  });

  it("counts as lost when torn at any byte, edited, another voter's or a folder; never as a silent term 0", () => {
    const file = openVoteFile(directory, "a", damage);
    file.write({ term: 3, votedFor: "b" });
    const text = readFileSync(file.path, "utf8");
    const expectLost = (content: string, what: string): void => {
      problems.length = 0;
      writeFileSync(file.path, content);
      expect(file.read(), what).toBeNull();
      expect(problems, what).toEqual([expect.stringContaining(`Ignoring corrupt file ${file.path}`)]);
      expect(readFileSync(`${file.path}.bad`, "utf8")).toBe(content);
    };
    // The last byte is a line end, which does not matter.
    for (let length = 0; length < text.length - 1; length += 1)
      expectLost(text.slice(0, length), `torn at ${length}`);
    expectLost(text.replace("3", "2"), "edited");
    openVoteFile(directory, "b", damage).write({ term: 3, votedFor: "b" });
    expectLost(readFileSync(openVoteFile(directory, "b", damage).path, "utf8"), "of b");
    mkdirSync(file.path);
    expect(file.read()).toBeNull();
  });

  it("is another one for another voter in the same directory, so that no vote is inherited", () => {
    openVoteFile(directory, "10.0.0.1:8790", damage).write({ term: 3, votedFor: null });
    expect(openVoteFile(directory, "10.0.0.1:9000", damage).read()).toBeNull();
  });
});
