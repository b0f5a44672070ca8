import { availableParallelism } from "node:os";
import type { Figure } from "./figure.ts";
import type { ProgramName } from "./peers/programs.ts";

interface Options {
  /** How long a benchmark goes on whose length people may choose. */
  readonly minutes?: number;
}

/** One benchmark: measures, tells of its progress on stderr, and returns its figures. */
interface Benchmark {
  readonly measures: string;
  /** How long it takes on two idle cores with its peers, rounded up. No more than 5: split one that needs more. */
  readonly minutes: number;
  /** `--minutes` says how long it measures. Its start takes one more. */
  readonly goesOn?: true;
  readonly needs?: readonly ProgramName[];
  readonly load: () => Promise<{ readonly run: (options: Options) => Promise<Figure[]> }>;
}

/** The benchmarks, by subject and name. Each subject has its own directory. */
export const catalog: Readonly<Record<string, Readonly<Record<string, Benchmark>>>> = {
  Agent: {
    "step-time": {
      measures: "PyTorch step time overhead of the agent, with one core free",
      minutes: 5,
      goesOn: true,
      needs: ["PyTorch"],
      load: () => import("./agent/step-time.ts"),
    },
    "step-time-full": {
      measures: "step time overhead with all cores busy",
      minutes: 5,
      goesOn: true,
      needs: ["PyTorch"],
      load: async () => ({
        run: async (options) => (await import("./agent/step-time.ts")).run(options, availableParallelism()),
      }),
    },
    checks: {
      measures: "cost and detection accuracy of each check",
      minutes: 3,
      load: () => import("./agent/checks.ts"),
    },
    probes: {
      measures: "agent memory and CPU usage on idle and 8-GPU hosts, vs. node_exporter",
      minutes: 5,
      needs: ["node_exporter"],
      load: () => import("./agent/probes.ts"),
    },
    "agent-release": {
      measures: "CLI start time, and agent memory and CPU usage, vs. the last release",
      minutes: 5,
      load: () => import("./agent/agent-release.ts"),
    },
    "log-progress": {
      measures: "agent memory and CPU usage when idle and with 8 logging jobs, vs. the last release",
      minutes: 4,
      load: () => import("./agent/log-progress.ts"),
    },
  },
  Mesh: {
    detect: {
      measures: "time to detect a killed or frozen agent, vs. serf",
      minutes: 5,
      needs: ["serf"],
      load: () => import("./mesh/detect.ts"),
    },
    busy: {
      measures: "false alerts among 30 members under CPU saturation",
      minutes: 4,
      goesOn: true,
      load: () => import("./mesh/busy.ts"),
    },
    failover: {
      measures: "failover time for a killed, frozen or stopped leader, vs. etcd",
      minutes: 3,
      needs: ["etcd"],
      load: () => import("./mesh/failover.ts"),
    },
    "failover-etcd": {
      measures: "failover time with the etcd backend",
      minutes: 4,
      needs: ["etcd"],
      load: () => import("./mesh/failover-by-etcd.ts"),
    },
    view: {
      measures: "completeness and cost of replicating 3,000 unhealthy nodes",
      minutes: 2,
      load: () => import("./mesh/view.ts"),
    },
    servers: {
      measures: "longest time without a leader during membership changes",
      minutes: 3,
      load: () => import("./mesh/list-changes.ts"),
    },
    reconnect: {
      measures: "time for 1,000 agents to reconnect simultaneously",
      minutes: 3,
      load: () => import("./mesh/reconnect.ts"),
    },
  },
  Server: {
    "gpu-fleet-leader": {
      measures: "leader resource usage with 2,048 eight-GPU nodes",
      minutes: 5,
      goesOn: true,
      load: async () => ({
        run: async (options) => (await import("./server/gpu-fleet.ts")).run("leader", options),
      }),
    },
    "gpu-fleet-4096": {
      measures: "the same as gpu-fleet-leader, with 4,096 nodes",
      minutes: 5,
      goesOn: true,
      load: async () => ({
        run: async (options) =>
          (await import("./server/gpu-fleet.ts")).run("leader", { ...options, nodes: 4_096 }),
      }),
    },
    "gpu-fleet-follower": {
      measures: "follower resource usage with 2,048 eight-GPU nodes",
      minutes: 5,
      goesOn: true,
      load: async () => ({
        run: async (options) => (await import("./server/gpu-fleet.ts")).run("follower", options),
      }),
    },
    "gpu-fleet-etcd": {
      measures: "the same as gpu-fleet-leader, with the etcd backend",
      minutes: 5,
      goesOn: true,
      needs: ["etcd"],
      load: async () => ({
        run: async (options) => (await import("./server/gpu-fleet.ts")).runWithEtcd("leader", options),
      }),
    },
    "gpu-fleet-etcd-follower": {
      measures: "the same as gpu-fleet-follower, with the etcd backend",
      minutes: 5,
      goesOn: true,
      needs: ["etcd"],
      load: async () => ({
        run: async (options) => (await import("./server/gpu-fleet.ts")).runWithEtcd("follower", options),
      }),
    },
    "gpu-fleet-release": {
      measures: "leader resource usage with 2,048 eight-GPU nodes, vs. the last release",
      minutes: 5,
      load: async () => ({ run: (await import("./server/gpu-fleet.ts")).compareWithRelease }),
    },
    reads: {
      measures:
        "CPU time of every read route, and time of every read command, with 200 and 2,048 mixed nodes",
      minutes: 9,
      load: () => import("./server/reads.ts"),
    },
    "reads-release": {
      measures: "CPU time and memory of the main read routes with 2,048 mixed nodes, vs. the last release",
      minutes: 5,
      load: async () => ({ run: (await import("./server/reads.ts")).runMainReads }),
    },
    "mixed-fleet-release": {
      measures: "steady CPU usage with 2,048 mixed nodes, vs. the last release",
      minutes: 5,
      load: async () => ({ run: (await import("./server/reads.ts")).runSteady }),
    },
    "read-flood": {
      measures: "stalls, elections and lost agents while one client reads back to back, vs. the last release",
      minutes: 5,
      load: async () => ({ run: (await import("./server/reads.ts")).runFlood }),
    },
    server: {
      measures: "scrape time and event loop delay with 60,000 series, vs. prom-client",
      minutes: 4,
      load: () => import("./server/server.ts"),
    },
    answers: {
      measures: "CPU time of /status and /metrics with 1,000 nodes, vs. prom-client",
      minutes: 1,
      load: () => import("./server/answers.ts"),
    },
    reports: {
      measures: "report latency and size for 8- and 16-GPU hosts, and server load with 256 hosts",
      minutes: 3,
      load: () => import("./server/reports.ts"),
    },
    truth: {
      measures: "status convergence time and rate of incorrect responses",
      minutes: 4,
      load: () => import("./server/truth.ts"),
    },
  },
  History: {
    history: {
      measures: "disk usage, memory and query time for 1 month of 1,000 nodes, vs. the last release",
      minutes: 4,
      load: () => import("./history/history-month.ts"),
    },
    "history-events": {
      measures: "history overhead with 2,000 nodes, and query time over 10 million events",
      minutes: 4,
      load: () => import("./history/history-events.ts"),
    },
  },
  "Alerts and draining": {
    notify: {
      measures: "notification latency for a lost GPU, vs. Prometheus, and losses after 200 leader kills",
      minutes: 5,
      needs: ["Prometheus", "Alertmanager"],
      load: () => import("./alerts/notify.ts"),
    },
    recovery: {
      measures:
        "time to drain a Slurm node with a lost GPU, and duplicate or missed drains after 200 leader kills",
      minutes: 4,
      needs: ["Slurm"],
      load: () => import("./alerts/recovery.ts"),
    },
  },
  Jobs: {
    runs: {
      measures: "time to identify a hung rank in real jobs, and false alerts in a simulated day",
      minutes: 4,
      needs: ["PyTorch"],
      load: () => import("./jobs/runs.ts"),
    },
    "run-lightning": {
      measures: "diagnosis accuracy for real jobs with Lightning",
      minutes: 5,
      needs: ["training libraries"],
      load: async () => ({ run: async () => (await import("./jobs/run-cases.ts")).runWith("lightning") }),
    },
    "run-trainer": {
      measures: "diagnosis accuracy for real jobs with the Transformers Trainer",
      minutes: 5,
      needs: ["training libraries"],
      load: async () => ({ run: async () => (await import("./jobs/run-cases.ts")).runWith("trainer") }),
    },
    "run-others": {
      measures: "diagnosis accuracy for real jobs with Accelerate, torchrun and Jupyter",
      minutes: 5,
      needs: ["training libraries"],
      load: async () => ({ run: async () => (await import("./jobs/run-cases.ts")).runWith("others") }),
    },
    "job-history": {
      measures: "time to look up one job among 100,000 ended ones",
      minutes: 2,
      load: () => import("./jobs/job-history.ts"),
    },
    usage: {
      measures: "accuracy, disk usage and query time of usage accounting over 1 month of 1,000 nodes",
      minutes: 5,
      load: () => import("./usage/usage.ts"),
    },
    "slurm-traffic": {
      measures: "traffic to Slurm with 50,000 queued jobs, vs. the last release",
      minutes: 5,
      needs: ["Slurm"],
      load: async () => ({
        run: async () => (await import("./usage/scheduler-traffic.ts")).runWith("slurm"),
      }),
    },
    "kubernetes-traffic": {
      measures: "traffic to Kubernetes with 2,000 pods, vs. the last release",
      minutes: 5,
      needs: ["etcd"],
      load: async () => ({
        run: async () => (await import("./usage/scheduler-traffic.ts")).runWith("kubernetes"),
      }),
    },
    diagnose: {
      measures: "time and memory to diagnose 1 GB logs, vs. grep -c",
      minutes: 2,
      load: () => import("./jobs/diagnose.ts"),
    },
    "run-cost": {
      measures: "instrumentation overhead per step and in the agent",
      minutes: 4,
      needs: ["PyTorch"],
      load: () => import("./jobs/run-cost.ts"),
    },
  },
  "Dashboard and CLI": {
    page: {
      measures: "dashboard load, update and frame times with 1,000 and 10,000 nodes",
      minutes: 3,
      needs: ["Chromium"],
      load: () => import("./interface/page.ts"),
    },
    "page-memory": {
      measures: "dashboard memory growth over 1 hour of updates with 10,000 nodes",
      minutes: 2,
      needs: ["Chromium"],
      load: () => import("./interface/page-memory.ts"),
    },
    commands: {
      measures: "CLI startup time, vs. an empty Node.js process",
      minutes: 1,
      load: () => import("./interface/command-start.ts"),
    },
  },
  Supervisor: {
    supervisor: {
      measures: "daemon restart time and process cleanup, vs. runit, s6, supervisord and pm2",
      minutes: 3,
      needs: ["runit", "s6", "supervisord", "pm2"],
      load: () => import("./supervisor/supervisor.ts"),
    },
    "supervisor-load": {
      measures: "recovery from 200 simultaneous crashes, and leaks after 10,000 restarts",
      minutes: 4,
      load: () => import("./supervisor/supervisor-load.ts"),
    },
    "supervisor-memory": {
      measures: "supervisor memory with 10 and 100 daemons, vs. the same supervisors",
      minutes: 4,
      needs: ["runit", "s6", "supervisord", "pm2"],
      load: () => import("./supervisor/supervisor-memory.ts"),
    },
    "daemon-output": {
      measures: "logging overhead for a daemon and its supervisor",
      minutes: 2,
      load: () => import("./supervisor/daemon-output.ts"),
    },
  },
};
