// core: pure
import { durationText, type JobRank, type StateTone } from "@ringrift/protocol/internal";
import { rankText } from "./progress-text.ts";

/** One table row: outlier ranks with the same state, or all remaining ranks. */
export interface RankGroup {
  readonly tone: StateTone;
  /** "rank 37", "ranks 4, 5, 6 and 3 more" or "127 others". */
  readonly name: string;
  readonly ranks: readonly JobRank[];
  readonly doing: string;
  /** The earliest start of the activity. Null if it is unknown, or changes constantly. */
  readonly doingSince: number | null;
  readonly process: string;
  /** With units, and as a range such as "98 to 100%" if they differ. Empty if unknown. */
  readonly step: string;
  readonly loaderShare?: string;
  readonly gpuUse: string;
  readonly power: string;
}

const maxNamed = 3;

/** Groups the outliers and the ranks that are busy while others wait, in order, followed by all other ranks. */
export function groupRanks(ranks: readonly JobRank[]): readonly RankGroup[] {
  const groups = Map.groupBy(ranks, (rank) =>
    rank.tone === "ok" && rank.isBusy !== true ? "" : JSON.stringify([rank.tone, rank.doing, rank.process]),
  );
  const others = groups.get("") ?? [];
  groups.delete("");
  const outliers = [...groups.values()].map((group) => groupOf(group, namesText(group)));
  if (others.length === 0) return outliers;
  const several = `${others.length} ${outliers.length === 0 ? "ranks" : "others"}`;
  return [...outliers, groupOf(others, others.length === 1 ? namesText(others) : several)];
}

export function rankRow(rank: JobRank): RankGroup {
  return groupOf([rank], rankText(rank));
}

/** The activity and its duration, with the process state of outliers. Empty if unknown. */
export function doingText({ tone, doing, doingSince, process }: RankGroup, now: number): string {
  if (doing === "") return process;
  const since = doingSince === null ? "" : ` for ${durationText(Math.max(0, now - doingSince))}`;
  const isOrdinary = tone === "ok" || process === "" || process === "running";
  return `${doing}${since}${isOrdinary ? "" : `, ${process}`}`;
}

function groupOf(ranks: readonly JobRank[], name: string): RankGroup {
  const tone = ranks[0]?.tone ?? "unknown";
  const doing = mostFrequent(ranks.map((rank) => rank.doing));
  const since = ranks.flatMap(({ doingSince }) => doingSince ?? []);
  const range = (field: (rank: JobRank) => number | null, unit = ""): string =>
    rangeText(ranks.map(field), unit);
  const usual = range(({ usualWatts }) => usualWatts, " W");
  const power = range(({ watts }) => watts, " W");
  return {
    tone,
    name,
    ranks,
    doing,
    doingSince: since.length === 0 || (tone === "ok" && ranks.length > 1) ? null : Math.min(...since),
    process: mostFrequent(ranks.map((rank) => rank.process)),
    step: range(({ step }) => step),
    loaderShare: range(({ loaderShare = null }) => loaderShare && loaderShare * 100, "%"),
    gpuUse: range(({ gpuUse }) => gpuUse && gpuUse * 100, "%"),
    power: power === "" || usual === "" ? power : `${power} (usually ${usual})`,
  };
}

function namesText(ranks: readonly JobRank[]): string {
  const [first] = ranks;
  if (first === undefined || ranks.length === 1) return first === undefined ? "" : rankText(first);
  if (ranks.some(({ rank }) => rank === null)) return `${ranks.length} processes`;
  const numbers = ranks.map(({ rank }) => rank);
  const more = numbers.length - maxNamed;
  return more > 0
    ? `ranks ${numbers.slice(0, maxNamed).join(", ")} and ${more} more`
    : `ranks ${numbers.slice(0, -1).join(", ")} and ${numbers.at(-1)}`;
}

/** Healthy ranks alternate between loading and computing, so the majority represents the group. */
function mostFrequent(texts: readonly string[]): string {
  const [first] = [...Map.groupBy(texts, (text) => text)].sort(([, a], [, b]) => b.length - a.length);
  return first?.[0] ?? "";
}

function rangeText(values: readonly (number | null)[], unit: string): string {
  const known = values.flatMap((value) => (value === null ? [] : Math.round(value)));
  if (known.length === 0) return "";
  const [low, high] = [Math.min(...known), Math.max(...known)];
  return `${low === high ? low : `${low} to ${high}`}${unit}`;
}
