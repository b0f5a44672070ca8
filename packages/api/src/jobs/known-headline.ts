// core: pure

import { stateTone } from "@ringrift/presentation/internal";
import type { JobDetail, JobRow } from "@ringrift/protocol";
import { counted, durationText, type StateTone } from "@ringrift/protocol/internal";
import { gpusText, isIdle, type JobPart, nodesText, plural } from "./job-parts.ts";

type Headline = Omit<JobDetail["headline"], "more">;

/** The headline for a lost GPU, an exit on one node or a lost node, if any. Titles follow the job's name. */
export function lossHeadline(parts: readonly JobPart[]): Headline | null {
  const lost = parts.flatMap(({ gpus }) => gpus.filter(({ lostAt }) => lostAt !== null));
  if (lost.length > 0) return { tone: "critical", title: `Lost ${gpusText(lost)}` };
  const ended = parts.filter(({ endedAt }) => endedAt !== null);
  if (ended.length > 0) {
    const why = plural(ended, `: ${ended[0]?.fault?.summary}`, " with a fault");
    return { tone: "critical", title: `Ended on ${nodesText(ended)}${why}` };
  }
  const silent = parts.filter(({ isSilent }) => isSilent);
  if (silent.length === 0) return null;
  const isOffline = silent.every(({ node }) => node.state !== "unknown");
  const how = isOffline
    ? plural(silent, "is offline", "are offline")
    : plural(silent, "is not reporting", "are not reporting");
  return {
    tone: isOffline ? "critical" : "unknown",
    title: `Was running on ${nodesText(silent)}, which ${how}`,
  };
}

/** The headline for the job's GPU utilization and any fault on its nodes. */
export function utilizationHeadline(row: JobRow, parts: readonly JobPart[], wallSeconds: number): Headline {
  const { tone, title, but } = utilizationOf(row, parts, wallSeconds);
  const faulty = parts.filter(({ fault }) => fault !== null);
  if (faulty.length > 0)
    return {
      tone: faulty[0]?.fault?.severity === "critical" ? "critical" : "warning",
      title: `${title}; ${nodesText(faulty)} ${plural(faulty, "has", "have")} a fault`,
    };
  if (but !== undefined) return { tone: "unknown", title: `${title}, but ${but}` };
  return { tone: parts.every(({ node }) => stateTone(node.state) === "ok") ? tone : "unknown", title };
}

function utilizationOf(
  row: JobRow,
  parts: readonly JobPart[],
  wallSeconds: number,
): { readonly tone: StateTone; readonly title: string; readonly but?: string } {
  const gpus = parts.flatMap((part) => part.gpus);
  const count = Math.max(gpus.length, row.gpus);
  if (count === 0) {
    const on = nodesText(parts);
    if (row.progress?.ranks === 0) return { tone: "unknown", title: `Last seen on ${on}` };
    const isSure = parts.every(({ node }) => node.jobs !== null || node.gpus?.length === 0);
    return { tone: "unknown", title: `Running on ${on}${isSure ? " without GPUs" : ""}` };
  }
  const runs = `Running on ${counted(count, "GPU")}`;
  const utilizations = gpus.flatMap(({ use }) => use ?? []);
  if (utilizations.length < count) {
    const which = utilizations.length === 0 ? "" : ` on ${count - utilizations.length} of them`;
    return { tone: "unknown", title: `${runs} with unknown utilization${which}` };
  }
  const idle = gpus.filter(isIdle);
  if (idle.length === count) {
    const since = row.progress?.motion === "idle" ? row.progress.since : null;
    const lasting = since === null ? "" : ` for ${durationText(Math.max(0, wallSeconds - since))}`;
    return { tone: "unknown", title: `Holding ${counted(count, "GPU")}, idle${lasting}` };
  }
  if (idle.length > 0)
    return { tone: "unknown", title: runs, but: `${gpusText(idle)} ${plural(idle, "is", "are")} idle` };
  const title = `${runs} at ${Math.round(utilizations.reduce((sum, use) => sum + use, 0) / count)}%`;
  const waiting = gpus.filter(({ isBusyWaiting }) => isBusyWaiting);
  if (waiting.length === 0) return { tone: "ok", title };
  const but = waiting.length === count ? "with" : `${gpusText(waiting)} ${plural(waiting, "has", "have")}`;
  return { tone: "unknown", title, but: `${but} low power draw` };
}
