import { chmodSync } from "node:fs";
import { join } from "node:path";
import type { FileTree } from "./file-tree.ts";
import { type Gpu, serialOf } from "./gpus.ts";

/** How the simulated dcgmi and all_reduce_perf behave. All of their output is synthetic. */
export interface TestBehavior {
  /** Indexes of the GPUs that fail DCGM's memory test. */
  readonly failingGpus?: readonly number[];
  /** Default: 470. */
  readonly busGigabytesPerSecond?: number;
  /** The duration of each tool. Default: 0. */
  readonly seconds?: number;
  /** The tools wait until they are stopped, or until the behavior changes. */
  readonly hangs?: boolean;
}

const answers = "usr/share/gpu-tests";
const [enginePid, runnerPid] = [9000, 9001];

/** Like the real dcgmi, it has a daemon's child do the work. Each run is appended to `calls`. */
const toolScript = `#!/bin/sh
root="\${0%/usr/bin/*}" tool="\${0##*/}"
answers="$root/${answers}"
trap 'rm -rf "$answers/running" "$root/proc/${runnerPid}" "$root/proc/${enginePid}"' EXIT
trap 'exit 143' TERM
cp -r "$answers/proc" "$root"
echo $$ > "$answers/running"
echo "$tool $*" >> "$answers/calls"
sleep "$(cat "$answers/seconds")"
while [ -e "$answers/hangs" ]; do sleep 0.1; done
cat "$answers/$tool"
if grep -q '"Fail"' "$answers/$tool"; then exit 226; fi`;

/** Lines for the simulated nvidia-smi. While a tool runs, the GPUs are busy and close to their thermal limit. */
export const testLoadScript = `running="$answers/../gpu-tests/running"
[ "$*" = "-q -x" ] && [ -e "$running" ] && read -r pid < "$running" && [ -e "/proc/$pid/cwd" ] && exec sed \\
  -e 's|<processes>|&<process_info><pid>${runnerPid}</pid><type>C</type><process_name>nvvs</process_name><used_memory>1 MiB</used_memory></process_info>|' \\
  -e 's|<gpu_util>[^<]*|<gpu_util>100 %|; s|<average_power_draw>71.00|<average_power_draw>698.00|' \\
  -e 's|<gpu_temp>[^<]*|<gpu_temp>87 C|; s|<gpu_temp_tlimit>[^<]*|<gpu_temp_tlimit>1 C|' "$answers/query"`;

export const testCallsFile = `${answers}/calls`;

export function installTestTools(tree: FileTree): void {
  for (const tool of ["usr/bin/dcgmi", "usr/bin/all_reduce_perf"]) {
    tree.write({ [tool]: toolScript });
    chmodSync(join(tree.root, tool), 0o755);
  }
  for (const [pid, name, parent] of [
    [enginePid, "nv-hostengine", 1],
    [runnerPid, "nvvs", enginePid],
  ])
    tree.write({
      [`${answers}/proc/${pid}/stat`]: `${pid} (${name}) S ${parent} ${pid} ${pid} 0 -1 0 1 0 0 0 1 1 0 0 20 0 1 0 100 99999 100`,
      [`${answers}/proc/${pid}/status`]: `Name:\t${name}\nUid:\t0\t0\t0\t0`,
    });
  tree.write({ [testCallsFile]: "" });
}

export function setTestBehavior(tree: FileTree, gpus: readonly Gpu[], behavior: TestBehavior): void {
  const { failingGpus = [], busGigabytesPerSecond = 470, seconds = 0, hangs = false } = behavior;
  tree.replace({
    [`${answers}/dcgmi`]: dcgmText(gpus, failingGpus),
    [`${answers}/all_reduce_perf`]: ncclText(gpus, busGigabytesPerSecond),
    [`${answers}/seconds`]: seconds,
  });
  if (hangs) tree.write({ [`${answers}/hangs`]: "" });
  else tree.remove(`${answers}/hangs`);
}

function dcgmText(gpus: readonly Gpu[], failing: readonly number[]): string {
  const failure = {
    status: "Fail",
    warnings: [
      {
        error_id: 58,
        error_category: 10,
        error_severity: 2,
        warning: "Data read from GPU memory differs from the data written.",
      },
    ],
  };
  const resultsOf = (name: string): readonly object[] =>
    gpus.map(({ index }) => ({
      entity_group: "GPU",
      entity_id: index,
      ...(name === "memory" && failing.includes(index) ? failure : { status: "Pass" }),
    }));
  const categories = {
    Deployment: ["software"],
    Hardware: ["memory", "diagnostic"],
    Integration: ["pcie"],
    Stress: ["memtest"],
  };
  return JSON.stringify({
    "DCGM Diagnostic": {
      test_categories: Object.entries(categories).map(([category, names]) => ({
        category,
        tests: names.map((name) => ({ name, results: resultsOf(name) })),
      })),
    },
    entity_groups: [
      {
        entity_group: "GPU",
        entities: gpus.map((gpu) => ({ entity_id: gpu.index, serial_num: serialOf(gpu) })),
      },
    ],
  });
}

function ncclText(gpus: readonly Gpu[], busGigabytes: number): string {
  const algorithmGigabytes = busGigabytes / 1.75;
  const cells = `${(2 ** 30 / algorithmGigabytes / 1000).toFixed(1)} ${algorithmGigabytes.toFixed(2)} ${busGigabytes.toFixed(2)} 0`;
  return [
    ...gpus.map(
      ({ index }) =>
        `#  Rank ${index} Group 0 Pid ${runnerPid} on localhost device ${index} NVIDIA H100 80GB HBM3`,
    ),
    "# size count type redop root time algbw busbw #wrong time algbw busbw #wrong",
    `${2 ** 30} ${2 ** 28} float sum -1 ${cells} ${cells}`,
    "# Out of bounds values : 0 OK",
    `# Avg bus bandwidth    : ${busGigabytes}`,
  ].join("\n");
}
