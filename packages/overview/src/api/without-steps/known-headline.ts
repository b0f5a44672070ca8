// core: pure
import { durationText, type JobDetail, type JobRow, type StateTone, stateTone } from "@ringrift/protocol";
import { agreeing, counted, gpusText, isIdle, type JobPart, nodesText } from "./job-parts.ts";

type Said = Omit<JobDetail["headline"], "more">;

/** What a job has lost: a GPU, its part on a node, or a node. Null for nothing. Each title goes on from the job's name. */
export function lossHeadline(parts: readonly JobPart[]): Said | null {
  const lost = parts.flatMap(({ gpus }) => gpus.filter(({ lostAt }) => lostAt !== null));
  if (lost.length > 0) return { tone: "critical", title: `Lost ${gpusText(lost)}` };
  const ended = parts.filter(({ endedAt }) => endedAt !== null);
  if (ended.length > 0) {
    const why = agreeing(ended, `: ${ended[0]?.fault?.summary}`, " with a fault");
    return { tone: "critical", title: `Ended on ${nodesText(ended)}${why}` };
  }
  const silent = parts.filter(({ isSilent }) => isSilent);
  if (silent.length === 0) return null;
  const isOffline = silent.every(({ node }) => node.state !== "unknown");
  const how = isOffline
    ? agreeing(silent, "is offline", "are offline")
    : agreeing(silent, "is not reporting", "are not reporting");
  return {
    tone: isOffline ? "critical" : "unknown",
    title: `Was running on ${nodesText(silent)}, which ${how}`,
  };
}

/** What its GPUs do, and whether a node of it has a fault. */
export function loadHeadline(row: JobRow, parts: readonly JobPart[], wallSeconds: number): Said {
  const { tone, title, but } = loadOf(row, parts, wallSeconds);
  const faulty = parts.filter(({ fault }) => fault !== null);
  if (faulty.length > 0)
    return {
      tone: faulty[0]?.fault?.severity === "critical" ? "critical" : "warning",
      title: `${title}; ${nodesText(faulty)} ${agreeing(faulty, "has", "have")} a fault`,
    };
  if (but !== undefined) return { tone: "unknown", title: `${title}, but ${but}` };
  return { tone: parts.every(({ node }) => stateTone(node.state) === "ok") ? tone : "unknown", title };
}

function loadOf(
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
  const uses = gpus.flatMap(({ use }) => use ?? []);
  if (uses.length < count) {
    const which = uses.length === 0 ? "" : ` on ${count - uses.length} of them`;
    return { tone: "unknown", title: `${runs} with unknown utilization${which}` };
  }
  const idle = gpus.filter(isIdle);
  if (idle.length === count) {
    const since = row.progress?.motion === "idle" ? row.progress.since : null;
    const lasting = since === null ? "" : ` for ${durationText(Math.max(0, wallSeconds - since))}`;
    return { tone: "unknown", title: `Holding ${counted(count, "GPU")}, idle${lasting}` };
  }
  if (idle.length > 0)
    return { tone: "unknown", title: runs, but: `${gpusText(idle)} ${agreeing(idle, "is", "are")} idle` };
  const title = `${runs} at ${Math.round(uses.reduce((sum, use) => sum + use, 0) / count)}%`;
  const waiting = gpus.filter(({ waits }) => waits);
  if (waiting.length === 0) return { tone: "ok", title };
  const but = waiting.length === count ? "with" : `${gpusText(waiting)} ${agreeing(waiting, "has", "have")}`;
  return { tone: "unknown", title, but: `${but} low power draw` };
}
