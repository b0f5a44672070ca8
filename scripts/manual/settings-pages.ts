import type { Setting } from "@ringrift/config";
import { acceptedText } from "@ringrift/config/internal";
import type { Threshold } from "@ringrift/protocol/internal";
import {
  capitalized,
  type GeneratedPage,
  manualPage,
  markdownTable,
  pageWithReference,
} from "../generated-page.ts";

/** A setting is listed under the first topic that matches its key. */
const topics: Readonly<Record<string, RegExp>> = {
  Cluster:
    /^(?:clusterId|nodeId|labels|servers|expectedNodes|ephemeral|forgetOfflineAfter|heartbeatInterval)$/,
  Network: /(?:Host|Port|Url)$/,
  "Authentication and TLS": /^mesh|tls|token/i,
  "Single sign-on": /^proxy/,
  "Storage and logging": /^(?:dataDir|diskBudget|log)/,
  "Health checks":
    /^(?:healthCheck|expectedGpus|hostRoot|managed|nvidiaSmi|kmsg|processPatterns|maintenance)/,
  "Custom checks and rules": /^(?:checks|metrics|rules)/,
  "Jobs, stages and daemons": /^(?:job|readJob|pySpy|nccl|runs|stages|gpuHour)|daemons/i,
  "Leader election": /^(?:elector|etcd)/,
  Schedulers: /^(?:scheduler|slurm)/,
  Kubernetes: /^kubernetes/,
};
const programNames = { "health-server": "server", "node-agent": "agent", cli: "CLI" } as const;

/** The meaning of such a setting, or the introduction, says what it accepts. */
const plainKinds: readonly Setting["kind"][] = ["file", "directory", "flag", "program", "name", "port"];

/** Every setting that is not a threshold, with the programs that read it. */
export function settingsPage(table: readonly Setting[]): GeneratedPage {
  const own = table.filter(({ threshold }) => threshold === undefined);
  return pageWithReference(
    "docs/reference/settings.md",
    "packages/config/src/settings.ts",
    Object.keys(topics).flatMap((topic) => [
      `## ${topic}`,
      markdownTable(
        ["Key, variable and flag", "Description", "Default", "Used by"],
        own.filter((setting) => topicOf(setting) === topic).map(settingRow),
      ),
    ]),
  );
}

function topicOf({ key }: Setting): string {
  const [topic] = Object.entries(topics).find(([, pattern]) => pattern.test(key)) ?? [];
  if (topic === undefined) throw new Error(`Setting ${key} has no topic. Add it in ${import.meta.filename}.`);
  return topic;
}

function settingRow(setting: Setting): string[] {
  const { key, env, flag, programs, meaning, kind } = setting;
  // The introduction says that every time setting accepts a duration.
  const accepted = kind === "number" ? `${setting.min} to ${setting.max}` : acceptedText(setting);
  const isPlain = plainKinds.includes(kind) || (kind === "list" && setting.items === undefined);
  return [
    `**\`${key}\`**<br>\`${env}\`<br>\`--${flag}\``,
    `${capitalized(meaning)}.${isPlain ? "" : ` Accepts ${accepted}.`}`,
    setting.default === null ? (setting.defaultText ?? "") : `\`${setting.default}\``,
    programs.map((program) => programNames[program]).join(", "),
  ];
}

/** Every threshold with its variable, default and range. */
export function thresholdsPage(table: Readonly<Record<string, Threshold>>): GeneratedPage {
  const rows = Object.entries(table).map(([name, { env, unit, default: value, min, max, meaning }]) => [
    `\`${name}\`<br>\`${env}\``,
    unit === "seconds" || unit === "days" ? `${value} ${unit}` : `${value}`,
    `${min} to ${max}`,
    capitalized(meaning),
  ]);
  return manualPage("docs/reference/thresholds.md", "packages/protocol/src/health/thresholds.ts", [
    "# Thresholds",
    "Thresholds control node states, the health score and the training gate. Set them like any other [setting](settings.md), for example with `RINGRIFT_CLOCK_OFFSET=1`, or `clockOffset: 1` in the configuration file. To alert on a metric such as GPU temperature, use an [alert rule](rules.md) instead.",
    'An out-of-range value causes exit code 78. "Above" and "below" are strict comparisons.',
    markdownTable(["Name and environment variable", "Default", "Range", "Description"], rows),
  ]);
}
