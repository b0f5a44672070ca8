import { computed } from "@preact/signals";
import type { HistoryAnswer } from "@ringrift/protocol";
import { type Answer, useAnswer } from "../ask.ts";
import { dataTime } from "../live.ts";

export const hourSeconds = 3600;
export const daySeconds = 86_400;

export const spans: Readonly<Record<string, { readonly seconds: number; readonly name: string }>> = {
  "1h": { seconds: hourSeconds, name: "1 hour" },
  "24h": { seconds: daySeconds, name: "24 hours" },
  "7d": { seconds: 7 * daySeconds, name: "7 days" },
  "30d": { seconds: 30 * daySeconds, name: "30 days" },
};

/** Where long curves end: they move once a minute. */
export const thisMinute = computed(() => Math.floor(dataTime.value / 60) * 60);

/** The history of the last so many seconds. @param query such as `node=gpu-1&series=cpuUse` */
export function useHistory(query: string, seconds: number): Answer<HistoryAnswer> {
  return useAnswer<HistoryAnswer>(`v1/history?${query}&from=`, seconds > daySeconds ? 300 : 30, seconds);
}

/** "24 hours", "10 minutes". */
export function lengthText(seconds: number): string {
  if (seconds === hourSeconds) return "hour";
  return seconds < hourSeconds ? `${seconds / 60} minutes` : `${seconds / hourSeconds} hours`;
}
