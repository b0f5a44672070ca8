import type { PortResult, Validation, ValidationResult } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { type FabricMember, fabricMatrix } from "./fabric-matrix.ts";

const bytes = (gigabits: number | undefined): number | undefined => gigabits && (gigabits * 1e9) / 8;

function port(rail: number, more: Partial<PortResult> = {}): PortResult {
  const rates = { inBytesPerSecond: bytes(392), outBytesPerSecond: bytes(392) };
  return { rail, port: `mlx5_${rail}`, outcome: "passed", summary: "", ...rates, ...more };
}

function member(
  node: string,
  ports?: PortResult[],
  result: Partial<ValidationResult> | null = {},
  more: Partial<Validation> = {},
): FabricMember {
  const validation = {
    fabric: { run: "r", ports },
    result: result && { outcome: "passed", summary: "", tests: [], gpus: [], ...result },
    ...more,
  } as Validation;
  return { node, validation, error: null };
}

const slow = port(1, { outcome: "failed", summary: "Slow." });
const fabricTest = {
  name: "fabric",
  outcome: "failed",
  summary: "mlx5_1 failed.",
  notes: [],
  seconds: 1,
} as const;

it.each([
  [392.4, 380, "380"],
  [118, 392, "118/392"],
  [392, 0, "392/0"],
  [0, 0, "0"],
  [0.001, 0.00345678, "0.001/0.0035"],
  [undefined, 392, "?/392"],
  [undefined, undefined, "?"],
])("shows %s Gb/s in and %s Gb/s out as %s", (into, out, text) => {
  const ports = [port(0, { inBytesPerSecond: bytes(into), outBytesPerSecond: bytes(out) })];
  expect(fabricMatrix([member("a", ports)]).rows[0]?.cells[0]?.text).toBe(text);
});

it("aligns ports by rail, and says why a node has none", () => {
  const { rails, rows } = fabricMatrix([
    member("a", [port(10), port(2, { port: "ib0" })]),
    member("b", [port(10)]),
    member("c", undefined, { outcome: "could_not_test", summary: "ib_write_bw is missing." }),
    { node: "d", validation: null, error: "Not drained." },
  ]);
  expect(rails).toEqual([2, 10]);
  expect(rows.map(({ node, cells, reason }) => [node, cells.map((cell) => cell?.port), reason])).toEqual([
    ["c", [], "ib_write_bw is missing."],
    ["d", [], "Not drained."],
    ["a", ["ib0", "mlx5_10"], ""],
    ["b", [undefined, "mlx5_10"], ""],
  ]);
});

it("lists problems first, and a slow path once without failing its ends", () => {
  const paths = ["The path is slow."];
  const matrix = fabricMatrix([
    member("n10", [port(0)]),
    member("n9", [port(0)]),
    member("p1", [port(0, { paths })]),
    member("p2", [port(0, { paths })]),
    member("untested-port", [port(0, { outcome: "could_not_test" })]),
    member("z", [slow], { outcome: "failed" }),
  ]);
  expect(matrix.rows.map(({ node, isClean }) => (isClean ? node : `!${node}`)).join(" ")).toBe(
    "!z !untested-port !p1 !p2 n9 n10",
  );
  expect(matrix.rows[2]).toMatchObject({ outcome: "passed", cells: [{ text: "392*" }, null] });
  expect(matrix.paths).toEqual(paths);
  expect(matrix.status).toBe("Nodes: 6 · Failed: 1 · Passed: 5 · Slow paths: 1");
});

it("groups equal findings, and explains a failure that the ports do not", () => {
  const tests = [{ ...fabricTest, notes: [], nextStep: "Check the cable." }];
  const { findings, steps } = fabricMatrix([
    ...["a", "b"].map((node) =>
      member(node, [slow], { outcome: "failed", summary: `fabric: ${fabricTest.summary}`, tests }),
    ),
    member("c", [slow], { outcome: "failed", summary: "GPU 5 is lost.", tests }),
    member("d", [port(1)], { outcome: "failed", summary: "DCGM failed earlier.", nextStep: "Validate it." }),
    { ...member("e", undefined, { nextStep: "Unrelated to the abort." }), error: "Aborted." },
  ]);
  expect(findings).toEqual([
    "a, b, c: Rail 1 (mlx5_1): Slow.",
    "c: Failed: GPU 5 is lost.",
    "d: Failed: DCGM failed earlier.",
  ]);
  expect(steps).toEqual(["a, b, c: Check the cable.", "d: Validate it."]);
});

it("reports the most common step as the progress", () => {
  const progress = { test: "fabric round 1", completed: 1, total: 4 };
  const { status } = fabricMatrix([
    member("a", undefined, null),
    ...["b", "c"].map((node) => member(node, undefined, null, { progress })),
    { ...member("d", undefined, null), error: "The node is not reporting." },
  ]);
  expect(status).toBe("Running fabric round 1 (test 2 of 4), 1 of 4 nodes finished");
});
