import type { Rule } from "./rule.ts";

const launchFailure = {
  role: "exit",
  isSpecific: true,
  ignoresLevel: true,
} as const;
/** Pyxis repeats Enroot's output after its own prefix, and Apptainer pads its level. */
const runtimePhrases = [
  "pyxis: ",
  "FATAL: ",
  "container creation failed",
  "enroot-",
  "[ERROR] ",
  "response from daemon",
  "Failed to pull image",
];
const apptainer =
  "(?:^ *FATAL:(?: {3}| +(?=could not open image|[Ww]hile |Unable to handle))|container creation failed)";
const runtime = String.raw`(?:error: pyxis: |${apptainer}|\benroot-\w+: |response from daemon|Failed to pull image)`;

/** Failures of Slurm's launcher, MPI's process managers and container runtimes. They wrap the messages of other programs. */
export const launchRules: readonly Rule[] = [
  {
    id: "container_gpu",
    role: "cause",
    verdict: "node",
    phrases: ["nvidia-container-", "no healthy devices", "unhealthy devices nvidia"],
    when: /(?:initialization|detection|device) error|Command not found: nvidia|(?:cli|runtime|hook)\W+(?:no such file|not found)|healthy devices/,
    isWeak: true,
    summary: "The container runtime could not use the node's GPUs or NVIDIA driver",
    action:
      "Resubmit on other nodes. Ask an administrator to run nvidia-smi and nvidia-container-cli info on the node.",
  },
  {
    id: "container_hook",
    role: "symptom",
    phrases: ["nvidia-container-cli"],
    when: /nvidia-container-cli\S* .{0,40}error/,
    isSpecific: true,
    namesNoRank: true,
    summary: "NVIDIA's container hook (nvidia-container-cli) could not add the GPUs or their driver",
    action:
      "Check that the node's driver meets the image's CUDA requirement. Otherwise ask an administrator to check the NVIDIA Container Toolkit.",
  },
  {
    id: "container_host",
    role: "cause",
    verdict: "node",
    phrases: ["loop device", "user namespace", "squashfuse", "/dev/fuse"],
    when: /(?:fail|could not|couldn't|unable|\bno )[^:]{0,60}(?:loop device|create user namespace|\/dev\/fuse)|FATAL.*squashfuse not found/i,
    isWeak: true,
    summary: "The node lacks the loop devices, user namespaces or FUSE support that the container needs",
    action: "Resubmit on other nodes. Ask an administrator to check the container runtime's requirements.",
  },
  {
    id: "container_request",
    role: "cause",
    verdict: "job",
    phrases: runtimePhrases,
    when: new RegExp(
      String.raw`(?:${runtime}|\[ERROR\] (?=URL \S+\/v2\/|Invalid image)).{0,400}?(?:error code: 40[134]|manifest.unknown|Invalid image reference|access (?:to the resource is )?denied|: invalid format|specified multiple times|both --container|executable file not found)`,
      "i",
    ),
    namesNoRank: true,
    summary: "The container's image name, registry credentials or options are invalid",
    action: "Correct the image name, the credentials or the container options.",
  },
  {
    id: "container_path",
    role: "symptom",
    phrases: runtimePhrases,
    when: new RegExp(
      `${runtime}.{0,600}?(?:does(?: not|n't) exist|No such file or directory|Invalid image format|image format not recognized)`,
      "i",
    ),
    unless: /\/(?:dev|proc|sys|run|etc\/enroot)\/|\.sh: |\.so\b|exist in container|lookup userid/,
    isSpecific: true,
    namesNoRank: true,
    summary: "The container's image or a mounted path is missing or invalid",
    action: "Check the path. If it is correct, check that its file system is mounted on every node.",
  },
  {
    ...launchFailure,
    id: "container_failed",
    phrases: [
      ...runtimePhrases,
      "OCI runtime",
      "ImagePullBackOff",
      "ErrImagePull",
      "UnexpectedAdmissionError",
      "ERROR  : ",
    ],
    when: new RegExp(
      String.raw`${runtime}|\[ERROR\] \S*enroot/hooks|OCI runtime \w+ failed|ImagePull|AdmissionError|ERROR  : .{0,60}(?:namespace|mount|container|loop)`,
    ),
    // Pyxis announces the runtime's own lines, which say more.
    unless:
      /pyxis: +(?:ignoring|epilog|received SIGTERM|container start failed|child \d|failed to import|printing|\[(?:INFO|WARN)\])|No such container|is not running/,
    summary: "The container did not start",
    action:
      "Read the container runtime's lines. If only some nodes fail, exclude them and ask an administrator to check their runtime.",
  },
  {
    ...launchFailure,
    id: "pod_evicted",
    phrases: [
      "imminent node shutdown",
      "Taint manager: deleting",
      "TaintManagerEviction",
      "Eviction API: evicting",
      "The node was low on resource",
      "The node had condition: ",
    ],
    summary:
      "Kubernetes evicted the pod from a node that was drained, shut down, not ready or low on resources",
    action: "Run kubectl describe for the pod and its node, then resume from the last checkpoint.",
  },
  {
    id: "slurm_unavailable",
    role: "cause",
    verdict: "scheduler",
    phrases: ["srun: ", "salloc: "],
    when: /error: .{0,100}(?:Unable to contact slurm controller|Unable to (?:confirm allocation|create step|allocate res).{0,60}(?:timed out|Zero Bytes|connection failure|authentication error)|Job allocation \d+ has been revoked|Slurm job \d+ has expired)/i,
    isWeak: true,
    namesNoRank: true,
    summary: "Slurm's controller did not respond, or withdrew the allocation",
    action: "Resubmit the job. If it recurs, ask an administrator to check slurmctld.",
  },
  {
    ...launchFailure,
    id: "task_launch_failed",
    phrases: [
      "Task launch for",
      "Application launch failed",
      " launch failed: ",
      "waiting for task launch",
      "are still not ready",
      "prolog failed",
      "Prolog hung",
      "spank: required plugin",
      "Failed to invoke task plugins",
      "Could not open std",
      "execve(): ",
      "Munge ",
    ],
    when: /\berror: (?:Task launch|Application launch|task \d+ launch|timeout waiting|Nodes \S+ are|.{0,40}[Pp]rolog|spank|Failed to invoke|Could not open std|execve\(\): \S+\/slurm_script: No such|Munge \w+ failed)/,
    resubmits: true,
    summary: "Slurm could not launch the job's tasks",
    action:
      "Resubmit on other nodes. Ask an administrator to check the log of slurmd, its prolog and plugins, and MUNGE.",
  },
  {
    id: "step_unkillable",
    role: "exit",
    ignoresLevel: true,
    phrases: ["DUE TO JOB NOT ENDING WITH SIGNALS"],
    resubmits: true,
    summary: "A process did not exit after SIGKILL, usually because a driver or file system blocks it",
    action: "Resubmit on other nodes. Ask an administrator to check the node's kernel log and mounts.",
  },
  {
    id: "daemon_lost",
    role: "consequence",
    isSpecific: true,
    phrases: [
      "lost communication with a remote daemon",
      "unable to reliably start one or more daemons",
      "daemon has unexpectedly failed",
      "ssh: connect to host",
      "ssh: Could not resolve hostname",
      "io error with slurmstepd",
      "io error and missing step",
      "step missing and io error",
      "can not test connection to node",
      "ping failed on ",
    ],
    unless: /github|gitlab/,
    resubmits: true,
    summary: "The launcher could not reach its daemon on a node (MPI, PALS, SSH or slurmstepd)",
    action: "Check that the node is running and reachable, then resubmit the job.",
  },
];
