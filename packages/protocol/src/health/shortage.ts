// core: pure
// What a host may lack when something is to be started or asked. It says nothing of the program that is started or asked.

/** By the code of the error. */
const texts = {
  EAGAIN: {
    reason: "process limit reached (EAGAIN)",
    action:
      "Raise the agent's process limit: TasksMax= in its systemd unit, its container's pids limit, or `ulimit -u`. Count running tasks with `ps -eLf | wc -l`.",
  },
  ENOMEM: {
    reason: "the host is out of memory (ENOMEM)",
    action: "Free memory on the node. List the largest processes with `ps aux --sort=-rss | head`.",
  },
  EMFILE: {
    reason: "too many open files (EMFILE)",
    action:
      "Raise the agent's open file limit (LimitNOFILE= in its systemd unit, or `ulimit -n`), then restart it.",
  },
  ENFILE: {
    reason: "the host has too many open files (ENFILE)",
    action: "Find the processes holding them (`lsof -n`), or raise fs.file-max with sysctl.",
  },
  ENOTFOUND: {
    reason: "host name resolution failed",
    action:
      "Run `getent hosts NAME` on the node with the check's host name, or use an IP address in the check. If the name resolves, the agent ran out of file descriptors.",
  },
} as const;

export type Shortage = keyof typeof texts;
export const shortageCodes = Object.keys(texts) as readonly Shortage[];

/** For people: what is lacking, to stand behind "could not start X: ", and what to do. */
export const shortages: Readonly<Record<Shortage, { readonly reason: string; readonly action: string }>> =
  texts;

/** What was lacking when `error` came about, also where that is its cause or one of several; null for every other error. */
export function shortageOf(error: unknown): Shortage | null {
  if (!(error instanceof Error)) return null;
  // What name servers and files of hosts do not say; without a file descriptor they read as if they were empty.
  if ("syscall" in error && error.syscall === "getaddrinfo") return "ENOTFOUND";
  if ("code" in error && isShortage(error.code)) return error.code;
  const others: readonly unknown[] = error instanceof AggregateError ? error.errors : [];
  for (const other of [error.cause, ...others]) {
    const shortage = shortageOf(other);
    if (shortage !== null) return shortage;
  }
  return null;
}

function isShortage(code: unknown): code is Shortage {
  return typeof code === "string" && Object.hasOwn(texts, code);
}

/** What a shell lacked, which was started and could not start the program of its script. */
export function shortageSaid(text: string): Shortage | null {
  if (!/cannot fork|\bfork: /i.test(text)) return null;
  return /cannot allocate memory/i.test(text) ? "ENOMEM" : "EAGAIN";
}
