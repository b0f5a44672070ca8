// core: pure
import type { JobRank, StateTone } from "@ringrift/protocol/internal";
import { durationText } from "@ringrift/protocol/internal";
import { rankText } from "./progress-text.ts";

/** Ranks that differ from the others in the same way, or those others, as one row for people. */
export interface RankGroup {
  readonly tone: StateTone;
  /** "rank 37", "ranks 4, 5, 6 and 3 more" or "127 others". */
  readonly name: string;
  readonly ranks: readonly JobRank[];
  readonly doing: string;
  /** Of the one that has done it longest; null where they come and go, and where it is unknown. */
  readonly doingSince: number | null;
  readonly process: string;
  /** With their units, "98 to 100 %" where they differ. Empty where unknown. */
  readonly step: string;
  readonly loaderShare?: string;
  readonly gpuUse: string;
  readonly power: string;
}

const mostNamed = 3;

/** The ranks that stand out or work while others wait, in their order, then all others as one group. */
export function groupRanks(ranks: readonly JobRank[]): readonly RankGroup[] {
  const groups = Map.groupBy(ranks, (rank) =>
    rank.tone === "ok" && rank.isBusy !== true ? "" : JSON.stringify([rank.tone, rank.doing, rank.process]),
  );
  const others = groups.get("") ?? [];
  groups.delete("");
  const odd = [...groups.values()].map((group) => groupOf(group, namesText(group)));
  if (others.length === 0) return odd;
  const several = `${others.length} ${odd.length === 0 ? "ranks" : "others"}`;
  return [...odd, groupOf(others, others.length === 1 ? namesText(others) : several)];
}

/** Each rank as a row of its own. */
export function rankRow(rank: JobRank): RankGroup {
  return groupOf([rank], rankText(rank));
}

/** What they do and for how long, and how their process is where they stand out. Empty for unknown. */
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
  const usual = range(
    ranks.map(({ usualWatts }) => usualWatts),
    " W",
  );
  const power = range(
    ranks.map(({ watts }) => watts),
    " W",
  );
  return {
    tone,
    name,
    ranks,
    doing,
    doingSince: since.length === 0 || (tone === "ok" && ranks.length > 1) ? null : Math.min(...since),
    process: mostFrequent(ranks.map((rank) => rank.process)),
    step: range(ranks.map(({ step }) => step)),
    loaderShare: range(
      ranks.map(({ loaderShare = null }) => loaderShare && loaderShare * 100),
      "%",
    ),
    gpuUse: range(
      ranks.map(({ gpuUse }) => gpuUse && gpuUse * 100),
      "%",
    ),
    power: power === "" || usual === "" ? power : `${power} (usually ${usual})`,
  };
}

function namesText(ranks: readonly JobRank[]): string {
  const [first] = ranks;
  if (first === undefined || ranks.length === 1) return first === undefined ? "" : rankText(first);
  if (ranks.some(({ rank }) => rank === null)) return `${ranks.length} processes`;
  const numbers = ranks.map(({ rank }) => rank);
  const more = numbers.length - mostNamed;
  return more > 0
    ? `ranks ${numbers.slice(0, mostNamed).join(", ")} and ${more} more`
    : `ranks ${numbers.slice(0, -1).join(", ")} and ${numbers.at(-1)}`;
}

/** What most of them do: healthy ranks change between loading and computing all the time. */
function mostFrequent(texts: readonly string[]): string {
  const [first] = [...Map.groupBy(texts, (text) => text)].sort(([, a], [, b]) => b.length - a.length);
  return first?.[0] ?? "";
}

function range(values: readonly (number | null)[], unit = ""): string {
  const known = values.flatMap((value) => (value === null ? [] : Math.round(value)));
  if (known.length === 0) return "";
  const [low, high] = [Math.min(...known), Math.max(...known)];
  return `${low === high ? low : `${low} to ${high}`}${unit}`;
}
