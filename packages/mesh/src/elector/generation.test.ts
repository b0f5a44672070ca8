import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openGeneration } from "./generation.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-generation-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

describe("a generation", () => {
  it("rises when the server is started with another back end, and stays when it is not", () => {
    expect(openGeneration(directory, "mesh").value).toBe(1);
    expect(openGeneration(directory, "mesh").value).toBe(1);
    expect(openGeneration(directory, "etcd").value).toBe(2);
    expect(openGeneration(directory, "mesh").value).toBe(4);
  });

  it("follows a higher one of the same back end, also after a restart", () => {
    const generation = openGeneration(directory, "mesh");
    expect(generation.hear(7)).toBe(true);
    expect(generation.hear(4)).toBe(false);
    expect(generation.overtakenBy).toBeNull();
    expect(openGeneration(directory, "mesh").value).toBe(7);
  });

  it("is overtaken by a higher one of another back end until it rises above that", () => {
    const generation = openGeneration(directory, "mesh");
    expect(generation.hear(2)).toBe(true);
    expect(generation.overtakenBy).toBe("etcd");
    expect(generation.value).toBe(1);
    generation.hear(4);
    expect(generation.overtakenBy).toBeNull();
  });

  it("remembers the highest term of the generation, and none of an earlier one", () => {
    const generation = openGeneration(directory, "etcd");
    generation.noteTerm(9);
    generation.noteTerm(8);
    expect(openGeneration(directory, "etcd").term).toBe(9);
    openGeneration(directory, "etcd").raise(3);
    const next = openGeneration(directory, "etcd");
    expect([next.value, next.term]).toEqual([5, 0]);
  });

  it("begins at term 0 when it rises while the server runs, and with another back end", () => {
    const generation = openGeneration(directory, "etcd");
    generation.noteTerm(9);
    generation.hear(5);
    expect(generation.term).toBe(0);
    generation.noteTerm(2);
    expect(openGeneration(directory, "etcd").term).toBe(2);
    expect(openGeneration(directory, "mesh").term).toBe(0);
    expect(openGeneration(directory, "mesh").term).toBe(0);
  });

  it("begins anew when its file is torn or edited, and takes the cluster's from the next server that it hears", () => {
    openGeneration(directory, "mesh").raise(4);
    const path = join(directory, "generation.json");
    const text = readFileSync(path, "utf8");
    for (const bad of ["", text.slice(0, 20), text.replace("4,", "7,")]) {
      writeFileSync(path, bad);
      const problems: string[] = [];
      const generation = openGeneration(directory, "mesh", (problem) => problems.push(problem));
      expect([generation.value, problems.length]).toEqual([1, 1]);
      generation.hear(4);
      expect(openGeneration(directory, "mesh").value).toBe(4);
    }
  });
});
