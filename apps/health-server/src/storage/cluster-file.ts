import type { SavedOverview } from "@ringrift/cluster-state/internal";
import { overviewTimes, savedOverviewSchema } from "@ringrift/cluster-state/internal";
import { deflateView, inflateView } from "@ringrift/mesh/internal";
import { createStateFile, type StateFile } from "@ringrift/program";
import type { Shape } from "@ringrift/protocol";
import { z } from "zod";

const schema = savedOverviewSchema.extend({
  /** `decided.whole`, in base64. As JSON it can have many megabytes, and be written each second. */
  deflatedView: z.string().optional().catch(undefined),
});

export interface ClusterFile extends StateFile<SavedOverview> {
  /** Why the saved content is still unknown; otherwise null. */
  readProblem(): string | null;
}

/** Stores the nodes and the leader's last view. */
export function createClusterFile(
  path: string,
  options: Pick<Parameters<typeof createStateFile>[1], "clock" | "onProblem">,
): ClusterFile {
  const file = createStateFile<Shape<typeof schema>>(path, { ...options, schema, times: overviewTimes });
  let pending: SavedOverview | null = null;
  let deflating: Promise<void> | null = null;

  async function deflate(): Promise<void> {
    while (pending !== null) {
      const { decided, ...rest } = pending;
      pending = null;
      const bytes = await (decided?.whole && deflateView(decided.whole));
      const packed = decided && { view: decided.view, at: decided.at };
      file.save({ ...rest, decided: packed, deflatedView: bytes?.toString("base64") });
    }
    deflating = null;
  }

  function inflated({ deflatedView, decided, ...rest }: Shape<typeof schema>): SavedOverview {
    if (decided === null || deflatedView === undefined) return { ...rest, decided };
    const whole = inflateView(Buffer.from(deflatedView, "base64")) ?? undefined;
    if (whole === undefined)
      options.onProblem(`The file ${path} is corrupt. Its alerts may fire again.`, "load");
    return { ...rest, decided: { ...decided, whole } };
  }

  return {
    load: (onLateLoad) => {
      const saved = file.load(onLateLoad && ((late) => onLateLoad(inflated(late))));
      return saved && inflated(saved);
    },
    save: (value) => {
      pending = value;
      deflating ??= deflate();
    },
    readProblem: file.readProblem,
    problem: file.problem,
    flushed: async () => {
      await deflating;
      await file.flushed();
    },
  };
}
