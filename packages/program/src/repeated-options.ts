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

/** For any other option the last value wins, which aliases and wrapper scripts rely on. This reports each override. */
export function warnOnRepeatedOptions(command: Command): void {
  for (const option of command.options.filter((each) => !repeatable.has(each))) {
    const values = new Set<unknown>();
    command.on(`option:${option.name()}`, (value: unknown) => {
      const given = value ?? option.presetArg;
      if (!values.has(given) && values.add(given).size === 2)
        command
          .configureOutput()
          .writeErr?.(`warning: ${option.long} was specified more than once; using the last value\n`);
    });
  }
  for (const child of command.commands) warnOnRepeatedOptions(child);
}
