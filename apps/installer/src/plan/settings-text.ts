import { ConfigError, settings } from "@ringrift/config";
import { RingRiftError } from "@ringrift/protocol";
import { readChoice } from "@ringrift/protocol/internal";
import { parseYaml, readYamlText, yaml } from "@ringrift/protocol/internal/yaml";
import { inspectFile } from "../host/changes.ts";

export type SettingValues = Readonly<Record<string, string | readonly string[]>>;

const heading =
  "# RingRift configuration. Reference: `ringrift manual settings`. To apply changes, run: sudo ringrift up\n";

/** Sets values in the text of a configuration file, and preserves the rest. An empty value removes its key. */
export function withSettings(text: string | null, values: SettingValues): string {
  // Validation reports the errors later, with their positions.
  if (parseYaml(text ?? "").errors.length > 0) return text ?? "";
  const { parseDocument, isMap } = yaml();
  // Without types, a value is written as it is read.
  const document = parseDocument(text ?? "", { schema: "failsafe" });
  // A file with nothing but `---`.
  if (String(document.contents) === "") document.contents = null;
  if (!(document.contents === null || isMap(document.contents))) return text ?? "";
  const present = document.toJS() ?? {};
  const changed = Object.entries(values).filter(
    ([key, value]) => String(present[key] ?? "") !== String(value),
  );
  if (changed.length === 0) return text ?? "";
  for (const [key, value] of changed) {
    if (value === "") document.delete(key);
    else document.set(key, typeof value === "string" ? value : document.createNode(value));
  }
  return `${text === null ? heading : ""}${document.toString({ lineWidth: 0 })}`;
}

/** A choice as the services read it, whatever its letter case. */
function spelled(key: string, value: string): string {
  return readChoice(value, settings.find((setting) => setting.key === key)?.choices ?? []) ?? value;
}

/** The values in a configuration file, as strings. */
export function valuesIn(text: string | null): Readonly<Record<string, string | undefined>> {
  const values = Object.entries(parseYaml(text ?? "").data ?? {});
  return Object.fromEntries(values.map(([key, value]) => [key, spelled(key, String(value ?? ""))]));
}

/** The values of `--set key=value`. @throws RingRiftError, ConfigError */
export function givenSettings(pairs: readonly string[]): SettingValues {
  const values: Record<string, string> = {};
  for (const pair of pairs) {
    const [, key, value = ""] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
    if (key === undefined)
      throw new RingRiftError(`Invalid --set "${pair}": expected key=value, such as expectedGpus=8.`, {
        code: "SETTING_WITHOUT_VALUE",
      });
    if (key === "dataDir")
      throw new ConfigError([
        {
          key,
          source: "--set",
          value,
          problem: "cannot be changed with `up`; mount another disk at the data directory instead",
        },
      ]);
    if (key === "servers" && value === "")
      throw new ConfigError([{ key, source: "--set", value, problem: "must not be empty" }]);
    const isList = settings.some(
      (setting) => setting.key === key && ["labels", "list"].includes(setting.kind),
    );
    if (!isList && (values[key] ?? value) !== value)
      console.error(`warning: --set ${key} was specified more than once; using the last value`);
    values[key] = isList && values[key] !== undefined ? `${values[key]},${value}` : spelled(key, value);
  }
  return values;
}

/** An error about a value of `--set` must not name a line of the file: that is not written yet. */
export function withSource(error: unknown, pairs: readonly string[]): unknown {
  if (!(error instanceof ConfigError)) return error;
  const isGiven = (key: string): boolean => pairs.some((pair) => pair.startsWith(`${key}=`));
  return new ConfigError(
    error.problems.map((each) => (isGiven(each.key) ? { ...each, source: "--set" } : each)),
  );
}

/** Null if the file is missing or access is denied. @throws ConfigError if it is too large, or `FILE_UNREADABLE` */
export function readSettingsText(path: string): string | null {
  try {
    return inspectFile(path, readYamlText);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    throw new ConfigError([{ key: "config", source: path, value: null, problem: error.message }]);
  }
}
