import type { AlertRules } from "./alert-rule.ts";
import { said, type YamlEntry, type YamlPlaces } from "./yaml-places.ts";

export const requeueKeys = ["requeue", "requeueLimit", "requeueReservations"] as const;
/** Each restart of a job has a record, which the leader keeps in memory. */
const maxLimit = 1000;

type RequeueSettings = Pick<AlertRules, (typeof requeueKeys)[number]>;

/** Reads the settings for automatic job restarts from the top level of a rules file. */
export function readRequeue(places: YamlPlaces, parts: ReadonlyMap<string, YamlEntry>): RequeueSettings {
  function read<Value>(
    key: keyof RequeueSettings,
    expected: string,
    parse: (text: string) => Value | undefined,
  ): Value | undefined {
    const entry = parts.get(key);
    const value = entry && parse(entry.text ?? "");
    if (entry !== undefined && value === undefined)
      places.mistake(entry, `${said(entry)}; expected ${expected}`);
    return value;
  }
  const requeue = read("requeue", "off, advise or act", (text) =>
    (["off", "advise", "act"] as const).find((mode) => mode === text.toLowerCase()),
  );
  const requeueLimit = read("requeueLimit", `an integer from 1 to ${maxLimit}`, (text) =>
    /^[1-9]\d*$/.test(text) && Number(text) <= maxLimit ? Number(text) : undefined,
  );
  const requeueReservations = read("requeueReservations", "true or false", (text) =>
    [true, false].find((value) => String(value) === text.toLowerCase()),
  );
  return {
    ...(requeue && { requeue }),
    ...(requeueLimit && { requeueLimit }),
    ...(requeueReservations && { requeueReservations }),
  };
}
