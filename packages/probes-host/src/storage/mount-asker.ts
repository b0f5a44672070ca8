import { join } from "node:path";
import { createProgramRunner, earlierRunsLeft, readWaitingFile } from "@ringrift/probe-kit/internal";
import { within } from "../host/disks.ts";
import { answerOfError, type NetworkAnswer, parseSpace, spaceFormat } from "./mount-answer.ts";
import type { NetworkMount } from "./network-file-systems.ts";

export interface MountAskerOptions {
  readonly hostRoot: string;
  /** After this long, the question counts as not answered. */
  readonly timeoutMs: number;
  readonly nowSeconds: () => number;
  /** Replaced by tests. */
  readonly program?: string;
}

/** One mount as it answered so far. */
interface AskedMount {
  readonly ask: ReturnType<typeof createProgramRunner>;
  hungSince: number | null;
  /** In a row without an answer. */
  looks: number;
  hasAnswered: boolean;
}

/** A busy machine takes its time, and a second program that hangs costs more. */
const readMs = 2_000;

/**
 * Asks network file systems for their space, each by a program of its own: who asks one that hangs may hang for good, and must not be a thread
 * of this process. While that program cannot be killed no second one asks this mount, also after a restart of the agent.
 */
export function createMountAsker(options: MountAskerOptions): {
  ask(mount: NetworkMount, signal: AbortSignal): Promise<NetworkAnswer>;
  /** Forgets all others. */
  keep(mounts: readonly NetworkMount[]): void;
} {
  const { hostRoot, nowSeconds, timeoutMs, program = "stat" } = options;
  const asked = new Map<string, AskedMount>();
  let earlier: ReadonlyMap<number, string> | null = null;

  /** True while a program of an earlier agent still asks at this path. */
  async function isAskedByEarlier(path: string, signal: AbortSignal): Promise<boolean> {
    const left = await earlierRunsLeft(program);
    earlier ??= new Map(
      await Promise.all(left.map(async ({ pid }) => [pid, await lastArgument(pid, signal)] as const)),
    );
    return left.some(({ pid }) => earlier?.get(pid) === path);
  }

  function add(key: string): AskedMount {
    const ask = createProgramRunner({
      program,
      processName: null,
      // Its errors are read.
      environment: { LC_ALL: "C" },
      timeoutMs,
      nowSeconds,
      maxOutputBytes: 4096,
    });
    const added = { ask, hungSince: null, looks: 0, hasAnswered: false };
    asked.set(key, added);
    return added;
  }

  return {
    keep: (mounts) => {
      const keys = new Set(mounts.map(keyOf));
      for (const key of asked.keys()) if (!keys.has(key)) asked.delete(key);
    },
    ask: async (mount, signal) => {
      const known = asked.get(keyOf(mount)) ?? add(keyOf(mount));
      const startedAt = nowSeconds();
      const path = join(hostRoot, mount.path);
      const isHeld = await isAskedByEarlier(path, signal);
      const run = isHeld ? null : await known.ask(["-f", "-c", spaceFormat, "--", path], signal);
      if (run === null || run.kind === "timed_out" || run.kind === "hung") {
        known.hungSince ??= startedAt;
        known.looks += 1;
        const seconds = Math.max(0, Math.round(nowSeconds() - known.hungSince));
        return { kind: "hung", seconds, looks: known.looks };
      }
      known.hungSince = null;
      known.looks = 0;
      if (run.kind === "missing") return { kind: "unread", reason: `${program} is not installed` };
      if (run.kind !== "exited")
        return { kind: "unread", reason: run.kind === "failed" ? run.reason : run.kind };
      if (run.code !== 0) return answerOfError(run.stderr, known.hasAnswered);
      const space = parseSpace(run.stdout);
      if (space === null) return { kind: "unread", reason: `unexpected output from ${program}` };
      known.hasAnswered = true;
      return { kind: "space", space };
    },
  };
}

/** A file system that is mounted anew is another one. */
function keyOf({ device, path }: NetworkMount): string {
  return `${device} ${path}`;
}

/** Read in a thread and not for long, since a process that hangs may hold the lock that this needs. */
async function lastArgument(pid: number, signal: AbortSignal): Promise<string> {
  const text = await within(
    readWaitingFile(`/proc/${pid}/cmdline`, signal).catch(() => null),
    readMs,
  );
  return text?.split("\0").at(-2) ?? "";
}
