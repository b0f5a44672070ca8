import type { ThresholdName } from "@ringrift/protocol";
import { maxLabelLength, maxLabels } from "@ringrift/protocol/internal";
import type { Machine } from "./machine.ts";

export type ProgramId = "health-server" | "node-agent" | "cli";

/** What a program gets for each kind of setting. */
export interface ValueOfKind {
  /** An identifier. */
  name: string;
  /** Without a port. */
  host: string;
  port: number;
  number: number;
  integer: number;
  /** In bytes. */
  size: number;
  choice: string;
  /** True or false, where the option alone means true. */
  flag: boolean;
  /** A comma list of wss:// addresses. */
  urls: readonly string[];
  /** A comma list of http:// or https:// addresses. */
  endpoints: readonly string[];
  url: string;
  /** It must be readable. */
  file: string;
  /** It need not exist yet. */
  directory: string;
  /** The folder below which a host's files lie. */
  root: string;
  /** A comma list of texts. */
  list: readonly string[];
  log: string;
  program: string;
  /** A comma list of `key=value`, whose option may be given several times. */
  labels: Readonly<Record<string, string>>;
}

/** A value as it is checked and printed. */
export type SettingValue = string | number | readonly string[] | null;

/** What a default may depend on. */
export interface DefaultFacts {
  readonly program: ProgramId;
  readonly machine: Machine;
  readonly env: Readonly<Record<string, string | undefined>>;
  /**
   * The value of another setting, by its key. A setting with such a default must stand further down
   * than the other one.
   */
  readonly get: (key: string) => SettingValue;
}

/** One setting: the single place where its names, range, default and meaning are written. */
export interface Setting {
  /** Key in the YAML file. */
  readonly key: string;
  readonly env: string;
  /** Name of the value in a program's configuration; `key` unless given. */
  readonly property?: string;
  /** Long option without its dashes. */
  readonly flag: string;
  readonly kind: keyof ValueOfKind;
  /** As it would be typed; null when the setting has no value unless given. */
  readonly default: string | null;
  /** Gives the default where it depends on the machine or on other settings. */
  readonly defaultOf?: (facts: DefaultFacts) => SettingValue;
  /** Says what that default is. */
  readonly defaultText?: string;
  readonly min?: number;
  readonly max?: number;
  /** Set for a length of time, which also accepts a duration: the seconds in one unit of the value. */
  readonly unitSeconds?: number | undefined;
  readonly choices?: readonly string[];
  /** Restricts the items of a list. */
  readonly items?: { readonly pattern: RegExp; readonly text: string };
  /** Its value is never shown in a message, and its file should be readable by its owner alone. */
  readonly secret?: boolean;
  readonly threshold?: ThresholdName;
  readonly programs: readonly ProgramId[];
  readonly meaning: string;
}

/** What a setting accepts, for help and for messages. */
export function acceptedText(entry: Setting): string {
  switch (entry.kind) {
    case "name":
      return "1 to 100 letters, digits, dots, dashes and underscores, starting with a letter or digit";
    case "host":
      return "a hostname or IP address without a port";
    case "port":
      return "an integer from 0 to 65535";
    case "number":
      return `a number from ${entry.min} to ${entry.max}${entry.unitSeconds === undefined ? "" : ", or an equivalent duration with a unit"}`;
    case "integer":
      return `an integer from ${entry.min} to ${entry.max}`;
    case "size":
      return `a size of at least ${(entry.min ?? 0) / 2 ** 20}MiB, such as 800MB or 5GiB`;
    case "choice":
      return `one of ${(entry.choices ?? []).join(", ")}`;
    case "flag":
      return "true or false";
    case "urls":
      return "a comma-separated list of addresses (host, host:port or URL without credentials, query or fragment), each optionally as name=ADDRESS";
    case "endpoints":
      return "a comma-separated list of addresses (host, host:port or HTTP(S) URL without credentials, path, query or fragment)";
    case "url":
      return "an http:// or https:// URL without credentials, query or fragment";
    case "file":
      return "the path to a readable file";
    case "directory":
      return "the path to a directory";
    case "root":
      return "the absolute path to a host root file system that contains proc";
    case "list":
      return `a comma-separated list of ${entry.items?.text ?? "1 to 99 strings"}`;
    case "log":
      return "the path to a device (such as /dev/kmsg) or regular file, or journald";
    case "program":
      return "an executable name or path";
    case "labels":
      return `up to ${maxLabels} comma-separated key=value pairs, such as rack=r12,switch=s7 (keys: up to 40 lowercase letters, digits and underscores; values: up to ${maxLabelLength} letters, digits and . _ - : /)`;
  }
}
