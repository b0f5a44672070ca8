import { computed, effect, signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { clusterHeadline } from "../home/headline.ts";
import { home, isSilent, summary } from "../live.ts";
import { ringIcon } from "../ring.tsx";

const pageTitle = signal("");

/** Names the page in the browser's tab. */
export function useTitle(title: string): void {
  useEffect(() => {
    pageTitle.value = title;
    return () => {
      if (pageTitle.peek() === title) pageTitle.value = "";
    };
  }, [title]);
}

const headline = computed(() => summary.value && clusterHeadline(summary.value, home.value));
const tone = computed(() => (isSilent.value ? "unknown" : (headline.value?.tone ?? "unknown")));

/** The tab of a page that is left open begins with what is wrong, and its icon says how bad it is. */
export function nameTab(): void {
  effect(() => {
    const state = isSilent.value ? "No data" : (headline.value?.title ?? "");
    const parts = tone.value === "ok" ? [pageTitle.value || state] : [state, pageTitle.value];
    const title = [...parts, summary.value?.clusterId ?? "RingRift Health"].filter(Boolean).join(" · ");
    if (document.title !== title) document.title = title;
  });
  effect(() => document.querySelector("link")?.setAttribute("href", ringIcon(tone.value)));
}
