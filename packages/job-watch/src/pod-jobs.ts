import { setTimeout as sleep } from "node:timers/promises";
import type { JobOwner } from "@ringrift/protocol";
import { podJobName } from "@ringrift/protocol/internal";

const askAgainSeconds = 30;
/** A kubelet runs 110 pods unless told otherwise. */
const mostPods = 1024;

interface PodJobsOptions {
  /** The user's own labels, which come first. */
  readonly jobLabels: readonly string[];
  /** Takes `namespace/pod`. Null where there is nobody to ask. */
  readonly readLabels: (pod: string) => Promise<Readonly<Record<string, string>> | null>;
  readonly nowSeconds: () => number;
  /** Called once for a row of failures. */
  readonly onError: (error: unknown) => void;
  /** How long the first look at a pod waits for its labels. */
  readonly patienceMs?: number;
}

interface Asked {
  job: string | null;
  failedAt: number | null;
  ready: Promise<unknown>;
}

/** Names the job of a pod by its labels. It asks once for each pod, and no look waits long for Kubernetes. */
export function createPodJobs(options: PodJobsOptions): (pod: JobOwner) => Promise<string | null> {
  const { readLabels, nowSeconds, onError, patienceMs = 1000 } = options;
  const known = new Map<string, Asked>();
  let isFailing = false;

  async function read(pod: string, asked: Asked): Promise<void> {
    try {
      const labels = new Map(Object.entries((await readLabels(pod)) ?? {}));
      asked.job = podJobName(labels, options.jobLabels);
      isFailing = false;
    } catch (error) {
      asked.failedAt = nowSeconds();
      if (!isFailing) onError(error);
      isFailing = true;
    }
  }

  function ask(pod: string, waitMs: number): Asked {
    const asked: Asked = { job: null, failedAt: null, ready: Promise.resolve() };
    asked.ready = Promise.race([read(pod, asked), sleep(waitMs, undefined, { ref: false })]);
    return asked;
  }

  return async ({ id, name }) => {
    const before = known.get(id);
    const isDue = before?.failedAt != null && nowSeconds() - before.failedAt >= askAgainSeconds;
    const asked = before === undefined ? ask(name, patienceMs) : isDue ? ask(name, 0) : before;
    // The first one in the map is the one that was not seen for longest.
    known.delete(id);
    known.set(id, asked);
    if (known.size > mostPods) known.delete(known.keys().next().value ?? "");
    await asked.ready;
    return asked.job;
  };
}
