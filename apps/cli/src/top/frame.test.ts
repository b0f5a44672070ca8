import type { StatusDocument } from "@ringrift/protocol";
import type { GpuRow } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { fault, node, statusOf } from "../status.test.kit.ts";
import { composeView } from "./cluster-view.ts";
import { frame } from "./frame.ts";
import { readKeys } from "./keys.ts";
import { nodeLength } from "./node-view.ts";
import { press, type Size, showFailure, showView, startState, type TopState } from "./state.ts";

const now = 1_800_000_000;
const up = "\u001b[A";
const down = "\u001b[B";
const back = "\u001b";

function gpu(on: string, index: number, fields: Partial<GpuRow> = {}): GpuRow {
  return {
    node: on,
    index,
    uuid: `GPU-${index}`,
    busId: `0000:${index}0:00.0`,
    name: "NVIDIA H100",
    state: "healthy",
    reason: "",
    utilizationRatio: 0.5,
    memoryUsedBytes: 20 * 1024 ** 3,
    memoryTotalBytes: 80 * 1024 ** 3,
    temperatureCelsius: 50 + index,
    powerWatts: 700,
    jobs: [{ kind: "slurm", id: "88121", name: "llama", user: "alice" }],
    ageSeconds: 1,
    lastError: null,
    ...fields,
  };
}

const nodes = [
  node("gpu-1", { gpus: { total: 2, healthy: 2 } }),
  node("gpu-2", { gpus: { total: 1, healthy: 1 } }),
  node("gpu-3", { state: "degraded", faults: [fault("warning", "a warm GPU", 120)] }),
  node("gpu-4", {
    state: "unhealthy",
    gpus: { total: 2, healthy: 1 },
    faults: [fault("critical", "a lost GPU", 2880)],
    hitJobs: ["job 7 ended"],
  }),
];
const gpus = [gpu("gpu-1", 0), gpu("gpu-1", 1), gpu("gpu-2", 0, { utilizationRatio: 0.9 }), gpu("gpu-4", 0)];
const headline = { severity: "critical", title: "2 of 4 nodes need attention", text: "" } as const;

/** Somebody who looks at the screen and types. */
class Operator {
  #state: TopState;
  hasQuit = false;

  constructor(size: Size = { columns: 80, rows: 24 }) {
    this.#state = startState(size);
  }

  hear(fields: Partial<StatusDocument> = {}, listed: readonly GpuRow[] = gpus): this {
    const status = statusOf({ headline, nodes, ...fields });
    const list = { schema: "ringrift.gpus/1" as const, gpus: listed, unknownNodes: [], timestamp: now };
    this.#state = showView(this.#state, composeView(status, list, now));
    return this;
  }

  hearNothing(at: number): this {
    this.#state = showFailure(this.#state, "Connection refused.", at);
    return this;
  }

  type(keys: string): this {
    for (const key of readKeys(keys)) {
      const next = press(this.#state, key, nodeLength);
      if (next === null) this.hasQuit = true;
      else this.#state = next;
    }
    return this;
  }

  lines(at: number = now): readonly string[] {
    return frame(this.#state, at).map((line) => line.trimEnd());
  }

  /** The nodes in the table, as they are sorted; ">" stands before the selected one. */
  table(): readonly string[] {
    return this.lines().flatMap((line) => {
      const [, mark, id] = /^([> ]) [●▲■○] [a-z ]+? {2,}(\S+)/.exec(line) ?? [];
      return id === undefined ? [] : [`${mark}${id}`.trim()];
    });
  }
}

describe("ringrift top", () => {
  it("begins with what is wrong, what to do about the worst node, and the nodes with their GPUs", () => {
    const lines = new Operator().hear().lines(now + 3);
    expect(lines).toHaveLength(24);
    expect(lines.slice(0, 11)).toEqual([
      "■ 2 of 4 nodes need attention   prod, via coord-2, 3 s old",
      "",
      "■ gpu-4  a lost GPU, 48 min, job 7 ended",
      "    Mend a lost GPU.",
      "▲ gpu-3  a warm GPU, 2 min",
      "",
      "  STATE        NODE   GPUS  UTIL  TEMP  MEM  POWER  FAULT OR JOB",
      "> ■ unhealthy  gpu-4  1/2    50%  50°C  25%  0.7kW  a lost GPU",
      "  ▲ degraded   gpu-3  ?        ?     ?    ?      ?  a warm GPU",
      "  ● healthy    gpu-1  2/2    50%  51°C  25%  1.4kW  job 88121",
      "  ● healthy    gpu-2  1/1    90%  50°C  25%  0.7kW  job 88121",
    ]);
  });

  it("says what to do about the node that is selected, and stays with it when others become worse", () => {
    const operator = new Operator().hear().type(down);
    expect(operator.lines()).toContain("    Mend a warm GPU.");
    expect(operator.lines()).not.toContain("    Mend a lost GPU.");
    const broken = node("gpu-1", { state: "offline", faults: [fault("critical", "silence", 9000)] });
    operator.hear({ nodes: [broken, ...nodes.slice(1)] });
    expect(operator.table()).toEqual(["gpu-1", "gpu-4", ">gpu-3", "gpu-2"]);
    expect(operator.type("kk").table()[0]).toBe(">gpu-1");
  });

  it("opens a node with its faults, what to do and each GPU, and goes back", () => {
    const operator = new Operator().hear().type("\r");
    const lines = operator.lines();
    expect(lines.slice(2, 9)).toEqual([
      "gpu-4  ■ unhealthy, 1 of 2 GPUs usable",
      "",
      "■ a lost GPU, for 48 min",
      "  Mend a lost GPU.",
      "",
      "GPU  UTIL              TEMP  MEMORY      POWER  JOB OR FAULT",
      "  0  █████·····  50%   50°C   20/80 GiB   700W  job 88121 (alice)",
    ]);
    expect(operator.type(back).table()).toHaveLength(4);
    expect(operator.type("\r\u007f").table()).toHaveLength(4);
  });

  it("scrolls through a node that is longer than the screen, and no further than its end", () => {
    const listed = Array.from({ length: 16 }, (_, index) => gpu("gpu-4", index));
    const operator = new Operator({ columns: 80, rows: 12 }).hear({}, listed).type("\r");
    expect(operator.lines().at(-2)).toMatch(/^ {2}2 /);
    expect(operator.type("jj").lines().at(-2)).toMatch(/^ {2}4 /);
    expect(operator.type("\u001b[F").lines().at(-2)).toMatch(/^ 15 /);
    expect(
      operator
        .type(down + up)
        .lines()
        .at(-2),
    ).toMatch(/^ 14 /);
  });

  it("sorts by load, temperature and name, and comes back to the worst", () => {
    const operator = new Operator().hear();
    expect(operator.type("s").table()).toEqual([">gpu-2", "gpu-4", "gpu-1", "gpu-3"]);
    expect(operator.type("s").table()).toEqual([">gpu-1", "gpu-4", "gpu-2", "gpu-3"]);
    expect(operator.type("s").table()).toEqual([">gpu-1", "gpu-2", "gpu-3", "gpu-4"]);
    expect(operator.type("s").table()).toEqual([">gpu-4", "gpu-3", "gpu-1", "gpu-2"]);
  });

  it("shows only the nodes with the text that is typed, whatever letters it has, until Esc", () => {
    const operator = new Operator().hear().type("/sq");
    expect(operator.hasQuit).toBe(false);
    expect(operator.lines()).toContain("No nodes match the filter.");
    expect(operator.type("\u007f\u007fWARM").table()).toEqual([">gpu-3"]);
    expect(operator.lines().at(-1)).toBe("/WARM_   1 of 4 nodes   Enter apply  Esc clear");
    expect(operator.type("\r").table()).toEqual([">gpu-3"]);
    expect(operator.type(back).table()).toHaveLength(4);
    expect(operator.type("/88121").table()).toEqual([">gpu-1", "gpu-2"]);
  });

  it("explains its keys, and ends with q or Ctrl-C", () => {
    const operator = new Operator().hear().type("?");
    expect(operator.lines().join("\n")).toContain("q, Ctrl-C");
    expect(operator.type("x").table()).toHaveLength(4);
    expect(operator.type("q").hasQuit).toBe(true);
    expect(new Operator().type("/\u0003").hasQuit).toBe(true);
  });

  it("keeps the last cluster view when no server answers, and says since when", () => {
    const operator = new Operator()
      .hear()
      .hearNothing(now + 10)
      .hearNothing(now + 40);
    expect(operator.lines(now + 70).slice(0, 2)).toEqual([
      "■ Servers unreachable for 60 s   prod, via coord-2, 70 s old",
      "Last known status: 2 of 4 nodes need attention. Connection refused.",
    ]);
    expect(operator.table()).toHaveLength(4);
    expect(operator.hear().lines()[0]).toMatch(/^■ 2 of 4 nodes need attention/);
  });

  it("says why there is no cluster view yet", () => {
    const lines = new Operator().hearNothing(now).lines();
    expect(lines.slice(0, 3)).toEqual(["■ Servers unreachable", "", "Connection refused."]);
  });

  it("shows no old values of a node that does not answer", () => {
    const offline = node("gpu-1", { state: "offline", faults: [fault("critical", "silence", 60)] });
    expect(new Operator().hear({ nodes: [offline] }).lines()).toContain(
      "> ■ offline  gpu-1  ?        ?     ?    ?      ?  silence",
    );
  });

  it("goes back to the table when the open node is retired", () => {
    const operator = new Operator().hear().type("\r");
    const retired = { reason: "", at: now };
    operator.hear({ nodes: nodes.map((one) => (one.id === "gpu-4" ? { ...one, retired } : one)) });
    expect(operator.table()).toEqual([">gpu-3", "gpu-1", "gpu-2"]);
  });

  it.each([
    [80, 24],
    [40, 10],
    [20, 5],
  ])("fits into %i columns and %i lines, with the selected node in sight", (columns, rows) => {
    const many = Array.from({ length: 10_000 }, (_, index) =>
      node(`rack-12-node-${index}.example.com`, { faults: [fault("critical", "a fault with a long name")] }),
    );
    const operator = new Operator({ columns, rows }).hear({ nodes: many }).type("j".repeat(50));
    const lines = operator.lines();
    expect(lines).toHaveLength(rows);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(columns);
    expect(lines.filter((line) => line.startsWith("> ●"))).toHaveLength(1);
  });
});
