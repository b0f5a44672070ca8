// core: pure
// What a host may lack when something is to be started or asked. It says nothing of the program that is started or asked.

/** By the code of the error. */
const texts = {
  EAGAIN: {
    reason: "no more processes are allowed (EAGAIN)",
    action:
      "Raise the agent's limit of processes: TasksMax= of its systemd unit, the pids limit of its container, or `ulimit -u`. `ps -eLf | wc -l` counts what runs.",
  },
  ENOMEM: {
    reason: "the host has no memory (ENOMEM)",
    action: "Free memory on the node. `ps aux --sort=-rss | head` shows who uses it.",
  },
  EMFILE: {
    reason: "too many open files (EMFILE)",
    action:
      "Raise the agent's limit of open files: LimitNOFILE= of its systemd unit, or `ulimit -n`, and restart it.",
  },
  ENFILE: {
    reason: "the host has too many open files (ENFILE)",
    action: "Find who holds them (`lsof -n`), or raise fs.file-max with sysctl.",
  },
  ENOTFOUND: {
    reason: "a host's name cannot be looked up",
    action:
      "Run `getent hosts NAME` on the node with the name in the check, or give the check an IP address instead. Where the name is found, the agent had too many open files.",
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
