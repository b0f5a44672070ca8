import { resolve } from "node:path/posix";
import {
  isLoopbackAddress,
  maxLabelLength,
  maxLabels,
  readBoolean,
  readChoice,
  readNumber,
  readSeconds,
  readServerAddress,
} from "@ringrift/protocol/internal";
import { acceptedText, type Setting, type SettingValue } from "./setting.ts";

export type Parsed =
  { readonly ok: true; readonly value: SettingValue } | { readonly ok: false; readonly problem: string };

const longestText = 4096;
const mostServers = 99;
const labelPattern = new RegExp(`^[a-z][a-z0-9_]{0,39}=[\\w.:/-]{1,${maxLabelLength}}$`);

/**
 * Reads one value as typed; an empty one is refused, never taken for the default.
 *
 * @param isSecure Whether addresses without a scheme use TLS.
 */
export function parseValue(entry: Setting, text: string, isSecure = false): Parsed {
  const trimmed = text.trim();
  if (trimmed === "") return refuse(entry, "is empty");
  if (trimmed.length > longestText) return refuse(entry, `is longer than ${longestText} characters`);
  if (hasControlCharacter(trimmed)) return refuse(entry, "contains a control character");
  switch (entry.kind) {
    case "name":
      return /^[A-Za-z0-9][A-Za-z0-9._-]{0,99}$/.test(trimmed) ? accept(trimmed) : refuse(entry);
    case "host":
      return parseHost(entry, trimmed);
    case "port":
      return parseNumber({ ...entry, min: 0, max: 65_535 }, trimmed, true);
    case "number":
      return parseNumber(entry, trimmed, false);
    case "integer":
      return parseNumber(entry, trimmed, true);
    case "size":
      return parseSize(entry, trimmed);
    case "choice":
      return parseChoice(entry, trimmed);
    case "flag":
      return parseFlag(entry, trimmed);
    case "urls":
      return parseUrls(entry, trimmed, (part) => parseServerUrl(part, isSecure));
    case "endpoints":
      return parseUrls(entry, trimmed, (part) => parseEndpoint(part, isSecure));
    case "url":
      return parseUrl(entry, trimmed);
    case "list":
      return parseList(entry, trimmed);
    case "labels":
      return parseLabels(entry, trimmed);
    case "root":
      return trimmed.startsWith("/") ? accept(resolve(trimmed)) : refuse(entry);
    case "file":
    case "directory":
    case "program":
    case "log":
      return accept(trimmed);
  }
}

/** Whether only this host can reach a socket that listens there. */
export function isLoopback(host: string): boolean {
  return host.toLowerCase() === "localhost" || isLoopbackAddress(host);
}

function parseHost(entry: Setting, text: string): Parsed {
  const bare = text.replace(/^\[(.*)\]$/, "$1");
  const name = /^[A-Za-z0-9]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?$/.test(bare);
  if (name) return accept(bare);
  const url = `ws://[${bare}]/`;
  // Addresses are compared as text, so `::0` and `FD00:0::1` get their canonical form.
  return /^[\da-f:.]+$/i.test(bare) && URL.canParse(url)
    ? accept(new URL(url).hostname.slice(1, -1))
    : refuse(entry);
}

function parseNumber(entry: Setting, text: string, whole: boolean): Parsed {
  const { unitSeconds } = entry;
  const duration = unitSeconds === undefined ? Number.NaN : (readSeconds(text) ?? Number.NaN) / unitSeconds;
  const value = readNumber(text) ?? duration;
  const inRange = value >= (entry.min ?? -Infinity) && value <= (entry.max ?? Infinity);
  if (!inRange || (whole && !Number.isInteger(value))) return refuse(entry);
  return accept(value);
}

/** Bytes, or a number with a decimal or binary unit, also as Kubernetes spells them. */
function parseSize(entry: Setting, text: string): Parsed {
  const [, digits, prefix = " ", binary] =
    /^(\d+(?:\.\d+)?)\s*(?:([kmgt])(i)?)?b?$/.exec(text.toLowerCase()) ?? [];
  const bytes = Math.round(Number(digits) * (binary ? 1024 : 1000) ** " kmgt".indexOf(prefix));
  return Number.isSafeInteger(bytes) && bytes >= (entry.min ?? 0) ? accept(bytes) : refuse(entry);
}

function parseFlag(entry: Setting, text: string): Parsed {
  const value = readBoolean(text);
  return value === null ? refuse(entry) : accept(String(value));
}

function parseChoice(entry: Setting, text: string): Parsed {
  const choice = readChoice(text, entry.choices ?? []);
  return choice === null ? refuse(entry) : accept(choice);
}

function parseList(entry: Setting, text: string): Parsed {
  const parts = text.split(",").map((part) => part.trim());
  if (parts.some((part) => entry.items?.pattern.test(part) === false)) return refuse(entry);
  return parts.length > mostServers || parts.includes("") ? refuse(entry) : accept(parts);
}

function parseLabels(entry: Setting, text: string): Parsed {
  const labels = text.split(",").map((part) => part.trim());
  if (!labels.every((label) => labelPattern.test(label))) return refuse(entry);
  const keys = labels.map((label) => label.slice(0, label.indexOf("=")));
  const twice = keys.find((key, index) => keys.indexOf(key) !== index);
  if (twice !== undefined) return refuse(entry, `contains duplicate key ${twice}`);
  return labels.length <= maxLabels ? accept(labels) : refuse(entry, `has ${labels.length} labels`);
}

function parseUrls(entry: Setting, text: string, parse: (part: string) => string | null): Parsed {
  const urls: string[] = [];
  for (const part of text.split(",")) {
    const url = parse(part.trim());
    if (url === null) return refuse(entry);
    if (urls.includes(url)) return refuse(entry, "contains a duplicate entry");
    urls.push(url);
  }
  return urls.length <= mostServers ? accept(urls) : refuse(entry, `has more than ${mostServers} entries`);
}

function parseUrl(entry: Setting, text: string): Parsed {
  const url = parseWebUrl(text);
  return url === null ? refuse(entry) : accept(url.href);
}

/** An entry may name its server: that name then stays the voter's when the address changes. */
function parseServerUrl(text: string, isSecure: boolean): string | null {
  const address = readServerAddress(text, { isSecure });
  return address?.isPlain ? address.entry : null;
}

function parseEndpoint(text: string, isSecure: boolean): string | null {
  const address = /^wss?:|=/i.test(text) ? null : readServerAddress(text, { isSecure, port: 2379 });
  return address?.isPlain && new URL(address.base).pathname === "/" ? address.base : null;
}

function parseWebUrl(text: string): URL | null {
  if (!/^https?:\/\//i.test(text) || !URL.canParse(text)) return null;
  const url = new URL(text);
  const isPlain = url.search === "" && url.hash === "" && url.username === "" && url.password === "";
  return isPlain ? url : null;
}

function hasControlCharacter(text: string): boolean {
  for (const character of text) {
    const code = character.codePointAt(0) ?? 0;
    if (code < 32 || code === 127) return true;
  }
  return false;
}

function accept(value: SettingValue): Parsed {
  return { ok: true, value };
}

function refuse(entry: Setting, why = "invalid value"): Parsed {
  return { ok: false, problem: `${why}; expected ${acceptedText(entry)}` };
}
