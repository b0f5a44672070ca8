// All samples are synthetic: they follow the tools' formats, but no GPU produced them.
import type { TestedGpu, ToolOutput } from "./core/verdict.ts";

export function gpusOf(count: number): readonly TestedGpu[] {
  return Array.from({ length: count }, (_, index) => ({
    index,
    uuid: `GPU-${index}`,
    serial: `165000${index}`,
    name: "H100",
    busId: `0000:1${index}:00.0`,
  }));
}

export function output(stdout: string, code = 0, stderr = ""): ToolOutput {
  return { stdout, code, stderr };
}

interface DcgmChanges {
  /** Fields of the second GPU's result, by test. */
  readonly second?: Readonly<Record<string, object>>;
  readonly summary?: object;
  readonly serials?: readonly string[];
}

/** Level 2 of DCGM 4 on two GPUs. */
export function dcgm4({ second = {}, summary, serials = [] }: DcgmChanges = {}): string {
  const pass = (id: number): object => ({ entity_group: "GPU", entity_id: id, status: "Pass" });
  const test_categories = Object.entries({
    Deployment: "software",
    Hardware: "memory",
    Integration: "pcie",
  }).map(([category, name]) => ({
    category,
    tests: [{ name, results: [pass(0), { ...pass(1), ...second[name] }], test_summary: summary }],
  }));
  const entities = serials.map((serial_num, entity_id) => ({ entity_id, serial_num }));
  return JSON.stringify({
    "DCGM Diagnostic": { test_categories },
    entity_groups: [{ entity_group: "GPU", entities }],
  });
}

/** Level 3 of DCGM 4, with one GPU for each result of the given test. The other tests pass. */
export function dcgmLevel3(test: string, results: readonly object[], summary?: object): string {
  const tests = [...new Set(["memory", "pcie", "diagnostic", test])].map((name) => ({
    name,
    results: results.map((own, entity_id) => ({ entity_id, status: "Pass", ...(name === test && own) })),
    test_summary: name === test ? summary : undefined,
  }));
  return JSON.stringify({ "DCGM Diagnostic": { test_categories: [{ category: "Hardware", tests }] } });
}

export function dcgmFailure(severity: number, category: number, warning = "Something is wrong."): object {
  return { status: "Fail", warnings: [{ error_severity: severity, error_category: category, warning }] };
}

/** all_reduce_perf on two GPUs. */
export const allReduce = `#  Rank  0 Group  0 Pid 7 on gpu-1 device  0 [0x10] H100
#  Rank  1 Group  0 Pid 7 on gpu-1 device  1 [0x11] H100
#       size      count   type  redop  root    time   algbw   busbw  #wrong    time   algbw   busbw  #wrong
        1024        256  float    sum    -1    10.2    0.10    0.10       0    10.2    0.10    0.10       0
  1073741824  268435456  float    sum    -1  3579.1  299.00  300.00       0  3567.2  298.00  301.00       0
# Out of bounds values : 0 OK
# Avg bus bandwidth    : 150.3
`;
