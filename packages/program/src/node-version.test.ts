import { describe, expect, it } from "vitest";
import { nodeVersionProblem } from "./node-version.ts";

describe("nodeVersionProblem", () => {
  it("accepts the asked version and newer ones", () => {
    expect(nodeVersionProblem("22.0.0", 22)).toBeNull();
    expect(nodeVersionProblem("26.10.0", 22)).toBeNull();
    expect(nodeVersionProblem("22.13.0", 22, 13)).toBeNull();
    expect(nodeVersionProblem("24.0.0", 22, 13)).toBeNull();
  });

  it("says in one line what is needed and what was found", () => {
    const problem = nodeVersionProblem("9.11.2", 22);
    expect(problem).toContain("requires Node.js 22 or later (found 9.11.2)");
    expect(problem).not.toContain("\n");
    expect(nodeVersionProblem("22.9.0", 22, 13)).toContain("requires Node.js 22.13 or later (found 22.9.0)");
  });
});
