// core: pure

/** A fan or power supply sensor, from one line of `ipmitool sdr elist`. */
export interface Sensor {
  /** Names repeat, and so do the numbers of different controllers. */
  readonly id: string;
  readonly name: string;
  readonly component: "fan" | "power";
  readonly reading: string;
  /** The failure that the BMC reports. */
  readonly failure: string | null;
  /** A fan's only failure is a speed of 0, which some boards also report for an unused header. */
  readonly mayBeUnused: boolean;
  /** It shows a spinning fan or an installed supply. */
  readonly isPresent: boolean;
}

const sensorLine = /^(.*?)\| ([0-9A-F]{2})h \| (\w+) *\| +((\d+)\.\d+) \|(.*)$/s;
/** IPMI entity IDs: power supply, power unit and power distribution board; fan and cooling unit. */
const powerEntities: readonly number[] = [10, 19, 21];
const fanEntities: readonly number[] = [29, 30];
/** Some vendors assign every sensor to the system board, so the name and the unit count too. */
const supplyName = /^(?:PSU?(?![a-z])|P(?:owe|w)r[ _]?(?:Supply|Unit|Redundan))/i;
const failedState =
  /^(?:Failure detected|Predictive failure(?: Asserted)?$|(?:Power Supply )?AC (?:lost|out-of-range)|Config Error|Redundancy (?:Lost|Degraded)|Non-Redundant|Install Error|Transition to (?:Critical|Non-recoverable|Off Line|Degraded))/i;

/** Returns null if the output lists no sensor of any type. */
export function parseSensors(output: string): readonly Sensor[] | null {
  const lines = output.split("\n").flatMap((line) => {
    const match = sensorLine.exec(line);
    return match === null ? [] : [match.map((field) => field.trim())];
  });
  return lines.length === 0 ? null : lines.flatMap((fields) => toSensor(fields) ?? []);
}

function toSensor(fields: readonly string[]): Sensor | null {
  const [, name = "", number, status = "", entity, entityId, reading = ""] = fields;
  const component = componentOf(name, Number(entityId), reading);
  if (component === null) return null;
  // A discrete sensor has the status "ok" in any state, including "Failure detected".
  const states = reading.split(", ");
  const failed = states.filter(
    (state) =>
      failedState.test(state) ||
      (state === "State Asserted" && /fault|fail/i.test(name)) ||
      (component === "fan" && state === "Transition to Power Off"),
  );
  // A fast fan is reacting to heat, and has not failed.
  const isCritical = (component === "fan" ? /^l[cn]r$/ : /^[lu][cn]r$/).test(status);
  return {
    id: `${number} ${entity} ${name}`,
    name,
    component,
    reading,
    failure: failed.join(", ") || (isCritical ? reading || "critical" : null),
    mayBeUnused: component === "fan" && isCritical && /^0(?:\.0+)? RPM$/.test(reading),
    // A standby supply can stop its own fan.
    isPresent:
      states.some((state) => state === "Presence detected" || state === "Device Present") ||
      (component === "fan" && reading.endsWith(" RPM") && Number.parseFloat(reading) > 0),
  };
}

/** The fan of a supply counts as power, because it stops when the supply loses its input. */
function componentOf(name: string, entityId: number, reading: string): Sensor["component"] | null {
  if (powerEntities.includes(entityId) || supplyName.test(name)) return "power";
  return fanEntities.includes(entityId) || /fan/i.test(name) || reading.endsWith(" RPM") ? "fan" : null;
}
