// core: pure

import { amountText, countedAmount } from "@ringrift/presentation/internal";
import type { UsageLoss } from "@ringrift/protocol/internal";
import { capitalized } from "@ringrift/protocol/internal";
import { shownFaultName } from "../ledger/fault-names.ts";
import { nodeOfRow, overflowKey, type Row, sumOf } from "../ledger/rows.ts";
import { costOf, faultSeconds, nodeLink, type ReportContext, rowOf, toHours } from "./amounts.ts";

export const maxLosses = 10;
const minGpuHours = 0.01;
const namedFaults = 2;
const repeats = ["twice", "three times", "four times", "five times"];

type Loss = Omit<UsageLoss, "gpuHours" | "cost"> & { readonly seconds: number };

/** The largest losses of jobs and nodes, as sentences. */
export function largestLosses(
  jobs: readonly Row[],
  faults: readonly Row[],
  context: ReportContext,
): UsageLoss[] {
  const isNamed = ({ key }: Row): boolean => key !== overflowKey;
  const nodes = Array.from(Map.groupBy(faults.filter(isNamed), nodeOfRow), ([node, rows]) => ({
    node,
    rows,
    seconds: rows.reduce((sum, row) => sum + faultSeconds(row), 0),
  }));
  const losses = [
    ...largest(nodes).map(({ node, rows }) => nodeLoss(node, rows, context)),
    ...jobs.filter(isNamed).flatMap((row) => jobLosses(row, context)),
  ];
  return largest(losses)
    .map(({ seconds, ...loss }) => ({
      ...loss,
      gpuHours: toHours(seconds),
      cost: costOf(seconds, context.price),
    }))
    .filter(({ gpuHours }) => gpuHours >= minGpuHours);
}

function largest<Item extends Pick<Loss, "seconds">>(items: readonly Item[]): Item[] {
  return items.toSorted((a, b) => b.seconds - a.seconds).slice(0, maxLosses);
}

function nodeLoss(node: string, faults: readonly Row[], { hasNode }: ReportContext): Loss {
  const total = sumOf(faults);
  const seconds = faultSeconds(total);
  const names = faults
    .toSorted((a, b) => faultSeconds(b) - faultSeconds(a))
    .map(
      ({ label, incidents }) =>
        shownFaultName(label) + (incidents < 2 ? "" : `, ${repeats[incidents - 2] ?? `${incidents} times`}`),
    );
  const more = names.length > namedFaults ? [countedAmount(names.length - namedFaults, "other cause")] : [];
  const parts = [
    [total.unavailable, "unavailable"],
    [total.hung, "in stuck jobs"],
    [total.lost, "of lost work"],
  ] as const;
  const detail = parts
    .filter(([amount]) => amount > 0)
    .map(([amount, what]) => `${amountText(toHours(amount))} ${what}`);
  if (total.unmarked > 0) detail.push(`unknown lost work in ${countedAmount(total.unmarked, "failed job")}`);
  return {
    kind: "fault",
    text: `${node} cost ${countedAmount(toHours(seconds), "GPU-hour")}: ${[...names.slice(0, namedFaults), ...more].join("; ")}`,
    detail: detail.join(", "),
    link: hasNode(node) ? nodeLink(node) : "/#/usage?by=node",
    seconds,
  };
}

function jobLosses(row: Row, context: ReportContext): Loss[] {
  const { idle, idleElapsed, hung, hungElapsed, lost, failed, unmarked } = row;
  const { name, job, link } = rowOf("job", row, context);
  const subject = capitalized(name);
  const owner =
    job?.kind === "slurm" || job?.kind === "container" ? [job.name, job.user && `user ${job.user}`] : [];
  const common = { detail: owner.filter(Boolean).join(", "), link: link ?? "/#/usage?by=job" };
  const when = failed > 1 ? `in ${failed} failures` : "since its last checkpoint";
  const work = `${unmarked > 0 ? "at least " : ""}${countedAmount(toHours(lost), "GPU-hour")}`;
  return [
    {
      ...common,
      kind: "idle",
      seconds: idle,
      text: `${subject} held ${gpusText(idle, idleElapsed, "idle GPU")}`,
    },
    {
      ...common,
      kind: "hung",
      seconds: hung,
      text: `${subject} was stuck on ${gpusText(hung, hungElapsed, "GPU")}`,
    },
    { ...common, kind: "lost_work", seconds: lost, text: `${subject} lost ${work} of work ${when}` },
  ];
}

/** `16 idle GPUs for 31 hours`. */
function gpusText(gpuSeconds: number, elapsed: number, noun: string): string {
  const gpus = Math.round((10 * gpuSeconds) / elapsed) / 10;
  const duration =
    elapsed < 90
      ? countedAmount(Math.round(elapsed), "second")
      : elapsed < 3570
        ? countedAmount(Math.round(elapsed / 60), "minute")
        : countedAmount(Math.round(elapsed / 360) / 10, "hour");
  return `${Number.isInteger(gpus) ? "" : "an average of "}${countedAmount(gpus, noun)} for ${duration}`;
}
