import { type Command, Option } from "commander";

const repeatable = new WeakSet<Option>();

/** An option that may be repeated. Its values are joined with commas, unless the caller sets another `argParser`. */
export function listOption(flags: string, description: string): Option {
  const option = new Option(flags, description).argParser((value: string, before?: string) =>
    before === undefined ? value : `${before},${value}`,
  );
  repeatable.add(option);
  return option;
}

/** Makes conflicting values for any other option a usage error. Commander would silently keep the last one. */
export function rejectRepeatedOptions(command: Command): void {
  for (const option of command.options.filter((each) => !repeatable.has(each))) {
    const values = new Set<unknown>();
    command.on(`option:${option.name()}`, (value: unknown) => {
      if (values.add(value ?? option.presetArg).size > 1)
        command.error(`error: option '${option.long}' accepts one value, but was specified more than once`);
    });
  }
  for (const child of command.commands) rejectRepeatedOptions(child);
}
