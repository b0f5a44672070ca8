import type { FirstRun } from "@ringrift/protocol/internal";
import { expect, it, vi } from "vitest";
import { statusOf } from "../status.test.kit.ts";
import { statusScreen } from "./status-screen.ts";

const firstRun: FirstRun = {
  title: "This host is healthy",
  text: "1 of 2 checks passed. No GPUs detected on laptop.",
  host: {
    id: "laptop",
    amounts: [
      { name: "CPU", amount: "unknown", of: "", usedRatio: null },
      { name: "Memory", amount: "12.0 GiB", of: "of 16.0 GiB free", usedRatio: 0.25 },
    ],
    checks: [
      { name: "Kernel log", state: "unknown", text: "it failed to read" },
      { name: "Memory", state: "healthy", text: "12.0 GiB of 16.0 GiB available (75%)" },
    ],
  },
  steps: [
    {
      title: "Add a GPU node",
      text: "Stop `ringrift start` first.",
      commands: [{ label: "", command: "ringrift start --host 10.0.0.5" }],
    },
    {
      title: "Try the demo: 12 simulated GPU nodes",
      text: "",
      commands: [{ label: "", command: "ringrift demo" }],
    },
  ],
};
const counts = { total: 1, takeWork: 1, unknown: 0, gpus: 0, usableGpus: 0 };
const screen = (all: boolean): string => statusScreen(statusOf({ counts, firstRun }), { failed: [], all });

it("shows how a host without GPUs is, the checks that did not pass, and what to do next", () => {
  const [first, ...lines] = screen(false).split("\n");
  expect(first).toMatch(/^● This host is healthy {3}prod, /);
  expect(lines.slice(0, 15)).toEqual([
    "",
    "1 of 2 checks passed. No GPUs detected on laptop.",
    "CPU     unknown",
    "Memory  12.0 GiB of 16.0 GiB free",
    "",
    "CHECK       STATE      REASON",
    "Kernel log  ○ unknown  it failed to read",
    "",
    "Next steps:",
    "1. Add a GPU node",
    "   Stop ringrift start first.",
    "   ringrift start --host 10.0.0.5",
    "2. Try the demo: 12 simulated GPU nodes",
    "   ringrift demo",
    "",
  ]);
});

it("shows every check when it is asked to", () => {
  expect(screen(true)).toContain("Memory      ● healthy  12.0 GiB of 16.0 GiB available (75%)");
});

it("fits into a narrow terminal", () => {
  vi.stubEnv("COLUMNS", "48");
  const lines = screen(false).split("\n").slice(1, 17);
  expect(lines.filter((line) => line.length > 48)).toEqual([]);
  expect(lines).toContain("laptop.");
});
