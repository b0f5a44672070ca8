import { startProgram } from "../cluster/program.ts";

/** The names that belong to one program, path or schema, separated by spaces. */
export type Names = Readonly<Record<string, string>>;

/** The verbs and options of `ringrift`, by what may stand before them, and the options of the other programs. */
export async function commandNames(): Promise<Names> {
  const [words, server, agent] = await Promise.all([
    outputOf("cli", "completion", "fish"),
    outputOf("health-server", "--help"),
    outputOf("node-agent", "--help"),
  ]);
  const names: Record<string, string> = { "health-server": server, "node-agent": agent };
  const word = /^complete --command ringrift (?:.*?= "(.*?)"' )?--(arguments|long-option) (\S+)/gm;
  for (const [, verb = "", kind, name] of words.matchAll(word)) {
    const before = `ringrift ${verb}`.trim();
    names[before] = `${names[before] ?? ""} ${kind === "arguments" ? "" : "--"}${name}`;
  }
  const globalOptions = names.ringrift?.match(/ --\S+/g)?.join("");
  for (const [, verb = "", kind, name] of words.matchAll(word)) {
    const command = ["ringrift", verb, name].filter(Boolean).join(" ");
    if (kind === "arguments") names[command] = `${names[command] ?? ""}${globalOptions}`;
  }
  return names;
}

/** The keys and variables of each program's settings. */
export async function settingNames(): Promise<Names> {
  const programs = ["cli", "health-server", "node-agent"] as const;
  const printed = programs.map(async (app) => [app, await outputOf(app, "config", "print", "--json")]);
  return Object.fromEntries(await Promise.all(printed));
}

async function outputOf(app: Parameters<typeof startProgram>[0], ...args: string[]): Promise<string> {
  const program = startProgram(app, args, {});
  await program.exited;
  return program.output();
}

interface Described {
  readonly paths: Readonly<
    Record<string, Readonly<Record<string, { parameters?: readonly { readonly name: string }[] }>>>
  >;
  readonly components: { readonly schemas: Readonly<Record<string, unknown>> };
}

/** What an API description names: the methods and parameters of each path, and the fields of each schema. */
export function apiNames({
  paths,
  components,
}: Described): Record<"methods" | "parameters" | "fields", Names> {
  const ofPaths = (namesOf: (path: Described["paths"][string]) => readonly string[]): Names =>
    Object.fromEntries(Object.entries(paths).map(([path, methods]) => [path, namesOf(methods).join(" ")]));
  return {
    methods: ofPaths(Object.keys),
    parameters: ofPaths((methods) =>
      Object.values(methods).flatMap(({ parameters = [] }) => parameters.map(({ name }) => name)),
    ),
    fields: Object.fromEntries(
      Object.entries(components.schemas).map(([name, schema]) => [name, fieldsOf(schema).join(" ")]),
    ),
  };
}

/** The names of all `properties` in a schema, also of the objects within it. */
function fieldsOf(schema: unknown): readonly string[] {
  if (typeof schema !== "object" || schema === null) return [];
  return Object.entries(schema).flatMap(([key, value]) =>
    key === "properties"
      ? [...Object.keys(value), ...Object.values(value).flatMap(fieldsOf)]
      : fieldsOf(value),
  );
}

/** What stood in the release and is missing now, each with what it belongs to. */
export function missingNames(released: Names, today: Names): readonly string[] {
  return Object.entries(released).flatMap(([owner, names]) => {
    const found = new Set((today[owner] ?? "").match(/[\w-]+/g));
    return names.split(" ").flatMap((name) => (found.has(name) ? [] : `${owner}: ${name}`));
  });
}
