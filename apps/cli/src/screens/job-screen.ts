import { doingText, groupRanks, jobState, type RankGroup, rankRow } from "@ringrift/presentation/internal";
import type { JobDetail, JobOwner, JobRow } from "@ringrift/protocol";
import { counted, durationText, type JobAdvice, jobText, jobUser } from "@ringrift/protocol/internal";
import { jobNodesTable } from "./jobs-screen.ts";
import { age, columnTable, glyphs, screenWidth, severityTones, signed, tint, wrap } from "./table.ts";

const mostMoments = 12;
/** A map of more nodes fills the screen and says no more than the table. */
const mostMapped = 64;
const widestMap = 100;

/**
 * The screen of `ringrift job ID`: whether it moves, which rank holds it up, what happened and what to do.
 *
 * @param all Each rank on a line of its own.
 */
export function jobDetailScreen(detail: JobDetail, all: boolean): string {
  const { job, headline, ranks, advice, withoutSteps, knownFrom, timestamp } = detail;
  const groups = groupRanks(ranks);
  const head = [headline.more.join(" · "), ownerText(job, timestamp)];
  const blocks = [
    [
      wrap(signed(headline.tone, `${nameText(job)}: ${headline.title}`), 0),
      ...head.filter((text) => text !== "").map((text) => wrap(text, 2)),
    ].join("\n"),
    ranks.length === 0 ? jobNodesTable(job) : ranksTable(all ? ranks.map(rankRow) : groups, timestamp),
    groups.length > 1 && !all ? rankMap(detail) : "",
    momentsTable(detail),
    (withoutSteps?.known ?? []).map(({ tone, text }) => wrap(signed(tone, text), 0)).join("\n"),
    adviceText(advice, "$ "),
    withoutSteps === undefined
      ? ""
      : `To enable ${job.progress?.log ? "per-rank" : "step"} tracking:\n${adviceText(withoutSteps.setup, "  ")}`,
    knownFrom.length === 0 ? "" : tint(wrap(`Sources: ${knownFrom.join(", ")}`, 0), "dim"),
  ];
  return blocks.filter((text) => text !== "").join("\n\n");
}

/** @param prompt Stands before each command. */
export function adviceText(advice: readonly JobAdvice[], prompt: string, indent: number = 0): string {
  return advice
    .map(
      ({ text, command }) =>
        `${wrap(text, indent)}${command === null ? "" : `\n${" ".repeat(indent + 2)}${prompt}${command}`}`,
    )
    .join("\n");
}

export function nameText(job: JobOwner): string {
  return `${jobText(job)}${job.kind === "slurm" && job.name !== "" ? ` (${job.name})` : ""}`;
}

function ownerText(job: JobRow, now: number): string {
  const { gpus, nodes, startedAt } = job;
  const start = startedAt === null ? "" : `, started ${age(Math.max(0, now - startedAt))}`;
  return `state ${jobState(job).text}, user ${jobUser(job) ?? "unknown"}, ${counted(gpus, "GPU")} on ${counted(nodes.length, "node")}${start}`;
}

function ranksTable(rows: readonly RankGroup[], now: number): string {
  const places = (place: "node" | "pod") => ({
    heading: place.toUpperCase(),
    cell: ({ ranks }: RankGroup): string => {
      const names = new Set(ranks.map((rank) => rank[place]));
      return names.size === 1 ? (ranks[0]?.[place] ?? "") : `${names.size} ${place}s`;
    },
  });
  const hasPods = rows.some(({ ranks }) => ranks.some(({ pod }) => pod !== undefined));
  return columnTable(
    [
      { heading: "RANK", cell: ({ tone, name }) => signed(tone, name) },
      ...(hasPods ? [places("pod")] : []),
      places("node"),
      { heading: "GPU", cell: ({ ranks }) => (ranks.length === 1 ? String(ranks[0]?.gpu ?? "") : "") },
      { heading: "STEP", cell: ({ step }) => step },
      ...(rows.some(({ loaderShare }) => loaderShare)
        ? [{ heading: "LOADER", cell: ({ loaderShare = "" }: RankGroup) => loaderShare }]
        : []),
      { heading: "GPU UTIL", cell: ({ gpuUse }) => gpuUse },
      { heading: "GPU POWER", cell: ({ power }) => power, spare: 1 },
      { heading: "ACTIVITY", cell: (group) => doingText(group, now) },
    ],
    rows,
  );
}

/** A sign for each rank, node by node, so that a whole node or a whole rack stands out. */
function rankMap({ ranks }: JobDetail): string {
  const order = ranks.toSorted((a, b) => (a.rank ?? a.pid) - (b.rank ?? b.pid));
  const nodes = [...Map.groupBy(order, ({ node }) => node)];
  if (nodes.length < 2 || nodes.length > mostMapped) return "";
  const longest = Math.max(...nodes.map(([node]) => node.length));
  const most = Math.max(...nodes.map(([, own]) => own.length));
  const across = Math.max(1, Math.floor((Math.min(screenWidth(), widestMap) + 3) / (longest + most + 4)));
  const cells = nodes.map(
    ([node, own]) =>
      `${node.padEnd(longest)} ${own.map(({ tone }) => signed(tone, "").trimEnd()).join("")}${" ".repeat(most - own.length)}`,
  );
  const lines = Array.from({ length: Math.ceil(cells.length / across) }, (_, line) =>
    cells
      .slice(line * across, (line + 1) * across)
      .join("   ")
      .trimEnd(),
  );
  return lines.join("\n");
}

/** The faults of its nodes, its last checkpoint and its last step, one after the other. */
function momentsTable({ job: { progress }, faults, timestamp }: JobDetail): string {
  const checkpoint = progress?.checkpoint ?? null;
  const stepAt = progress?.since == null ? null : progress.stepAt;
  const moments = [
    ...faults.map(({ node, severity, summary, from, to }) => {
      const tone = severityTones[severity];
      const end = to === null ? "" : `, resolved after ${durationText(to - from)}`;
      return { at: from, node, text: `${tint(glyphs[tone], tone)} ${summary}${end}` };
    }),
    ...(checkpoint === null
      ? []
      : [{ ...checkpoint, node: "", text: `checkpoint at step ${checkpoint.step}` }]),
    ...(stepAt === null ? [] : [{ at: stepAt, node: "", text: `last step: ${progress?.step}` }]),
  ].sort((a, b) => a.at - b.at);
  if (faults.length === 0) return "";
  return columnTable(
    [
      { heading: "TIME", cell: ({ at }) => age(Math.max(0, timestamp - at)) },
      { heading: "NODE", cell: ({ node }) => node },
      { heading: "EVENT", cell: ({ text }) => text },
    ],
    moments.slice(-mostMoments),
  );
}
