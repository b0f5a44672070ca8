import { acceptedText, type Setting } from "@ringrift/config";
import type { Threshold } from "@ringrift/protocol";
import { type GeneratedPage, manualPage, markdownTable } from "../generated-page.ts";

/** What most people change after they installed. */
const commonKeys: readonly string[] = [
  "labels",
  "expectedGpus",
  "expectedNodes",
  "rulesFile",
  "checksFile",
  "daemonsFile",
  "stagesFile",
  "publicUrl",
  "tokenToRead",
  "logLevel",
];

/** The meaning of such a setting says what it takes. */
const plainKinds: readonly Setting["kind"][] = ["file", "directory", "flag"];

/** Every setting that is not a threshold, with the programs that read it. */
export function settingsPage(table: readonly Setting[]): GeneratedPage {
  const own = table.filter(({ threshold }) => threshold === undefined);
  const list = (isCommon: boolean): string =>
    own
      .filter(({ key }) => commonKeys.includes(key) === isCommon)
      .map(settingLine)
      .join("\n");
  return manualPage("docs/settings.md", "packages/config/src/settings.ts", [
    "# Settings",
    "Each setting has a key in the settings file, a variable and a flag. A flag wins over the variable, and the variable over the file. `--config` or `RINGRIFT_CONFIG` names the file. [Thresholds](thresholds.md) are settings too.",
    "An unknown key or a value that is not accepted stops the program with exit code 78. `config check` finds it beforehand, also in the settings of the other programs. The variables that Kubernetes makes for a Service called `ringrift` are no settings.",
    "## What most people change",
    list(true),
    "## All others",
    list(false),
  ]);
}

function settingLine(setting: Setting): string {
  const { key, env, flag, programs, meaning, kind } = setting;
  const value = setting.default === null ? setting.defaultText : `\`${setting.default}\``;
  return [
    `- **\`${key}\`**, \`${env}\`, \`--${flag}\` (${programs.join(", ")}): ${meaning}.`,
    ...(plainKinds.includes(kind) ? [] : [`Takes ${acceptedText(setting)}.`]),
    ...(value === undefined ? [] : [`Default: ${value}.`]),
  ].join(" ");
}

/** Every threshold with its variable, default and range. */
export function thresholdsPage(table: Readonly<Record<string, Threshold>>): GeneratedPage {
  const rows = Object.entries(table).map(([name, { env, unit, default: value, min, max, meaning }]) => [
    `\`${name}\`, \`${env}\``,
    unit === "seconds" || unit === "days" ? `${value} ${unit}` : `${value}`,
    `${min} to ${max}`,
    meaning,
  ]);
  return manualPage("docs/thresholds.md", "packages/protocol/src/health/thresholds.ts", [
    "# Thresholds",
    "A value outside its range stops the program with exit code 78. Comparisons are strict where the meaning says above or below.",
    markdownTable(["threshold and variable", "default", "range", "meaning"], rows),
  ]);
}
