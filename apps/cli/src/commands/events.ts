import { eventLabel, eventTitle, joinEvents } from "@ringrift/presentation/internal";
import { exitCodes, listOption } from "@ringrift/program/internal";
import {
  type CloudEvent,
  type EventList,
  eventSchemas,
  matchNodeList,
  nearestName,
  toCloudEvent,
} from "@ringrift/protocol/internal";
import { type Command, CommanderError, Option } from "commander";
import { type EventFilter, EventReader, mostPerPage } from "../ask/event-reader.ts";
import { type LabelOption, labeledNodes, labelOption } from "../ask/node-label.ts";
import { isPlainName, knownNodes } from "../ask/node-names.ts";
import { type CommandLine, examples, interrupted, notice } from "../command-line.ts";
import { readLimit, readTime } from "../option-value.ts";
import { eventLine } from "../screens/event-line.ts";
import { momentText } from "../screens/moment.ts";
import { mostShown } from "../screens/row-filter.ts";

interface Options extends LabelOption, Pick<EventFilter, "since" | "until"> {
  readonly node?: string;
  readonly name?: readonly string[];
  readonly limit?: number;
  readonly follow?: boolean;
  readonly jsonLines?: boolean;
  readonly all?: boolean;
}

/** Scripts get more of them than fit on a screen. */
const newestInJson = 100;
/** So many events are read for each line of a screen, since many may be one thing to a person. */
const eventsPerLine = 20;

export function addEvents(program: Command, line: CommandLine): void {
  program
    .command("events")
    .summary("List or stream events")
    .description(
      `List events, oldest first (default: the last ${mostShown}). Crash loops and identical alerts on multiple nodes are grouped`,
    )
    .addOption(new Option("--since <time>", `Start time: ${momentText}`).argParser(readTime("since")))
    .addOption(
      new Option("--until <time>", "End time, in the same format as --since").argParser(readTime("until")),
    )
    .option("--all", "Show all stored events without grouping")
    .addOption(listOption("--node <nodes>", "Filter by node list, such as gpu-[01-04]"))
    .addOption(labelOption())
    .addOption(
      listOption(
        "--name <names>",
        'Filter by event name, such as NODE_DOWN or "Node down" (comma-separated)',
      ).argParser(readNames),
    )
    .addOption(
      new Option("--limit <count>", `Show only the most recent events (maximum: ${mostPerPage})`).argParser(
        (text) => readLimit(text, mostPerPage),
      ),
    )
    .option("--follow", "Stream new events, with automatic server failover")
    .option("--json-lines", "Export all matching events as CloudEvents, one JSON object per line")
    .addHelpText(
      "after",
      examples(
        "ringrift events --since 2h --node gpu-03",
        "ringrift events --follow --name NODE_DOWN,NODE_RECOVERED",
        "ringrift events --since 365d --json-lines > events.jsonl",
      ),
    )
    .action(async (options: Options) => {
      const { name: names, since, until, node, label, follow = false } = options;
      if (follow && until !== undefined)
        throw new CommanderError(exitCodes.usage, "until", "--until and --follow cannot be used together.");
      if (since !== undefined && until !== undefined && since > until)
        throw new CommanderError(exitCodes.usage, "until", "--since must be earlier than --until.");
      const named = node === undefined ? undefined : await eventNodes(line, node, follow);
      const nodes = label === undefined ? named : new Set(await labeledNodes(line, label, named));
      const reader = new EventReader(line.servers(), { since, until, nodes, names });
      const asLines = options.jsonLines === true || (line.asJson && follow);
      if (line.asJson && !asLines) return await printDocument(pagesOf(reader, options, newestInJson));
      await show(reader, options, asLines, line.isShort && !asLines ? mostShown : newestInJson);
    });
}

/** A single name may also be a former node that only the history contains or, with --follow, one that has yet to join. */
async function eventNodes(line: CommandLine, list: string, follow: boolean): Promise<ReadonlySet<string>> {
  const { ids, warnings } = matchNodeList(list, await knownNodes(line));
  // With an empty set, the reader would scan the whole history.
  const nodes = new Set(ids.length === 0 ? [list] : ids);
  if (isPlainName(list) && ids.length === 0) {
    const { events } = await new EventReader(line.servers(), { nodes }).newest(1);
    if (follow) notice(`Node ${list} is not in the cluster. Waiting for its events.`);
    if (follow || events.length > 0) return nodes;
  }
  for (const warning of warnings) notice(`warning: ${warning}`);
  return nodes;
}

/** Prints the events, and those that come later where they are followed. */
async function show(reader: EventReader, options: Options, asLines: boolean, newest: number): Promise<void> {
  const print = asLines ? printLines : printRows;
  let count = 0;
  let isCut = false;
  for await (const { events, truncated } of (asLines ? pagesOf : rowsOf)(reader, options, newest)) {
    count += events.length;
    isCut = truncated;
    print(events.map(toCloudEvent));
  }
  if (options.follow === true)
    return await reader.follow({ onEvent: (event) => print([event]), onNotice: notice }, interrupted());
  if (count === 0) notice("No matching events.");
  else if (!asLines && isCut) notice(`Showing the last ${count} events. For more, use --since 24h or --all.`);
}

function printLines(events: readonly CloudEvent[]): void {
  process.stdout.write(events.map((event) => `${JSON.stringify(event)}\n`).join(""));
}

function printRows(events: readonly CloudEvent[]): void {
  process.stdout.write(events.map((event) => `${eventLine(event)}\n`).join(""));
}

/** Whether all events of the filter are wanted, and not the newest alone. */
function isWhole({ since, limit, jsonLines, follow, all }: Options): boolean {
  return (
    limit === undefined && (all === true || since !== undefined || (jsonLines === true && follow !== true))
  );
}

/** For people, to whom many events can be one thing, unless they want each of them. */
async function* rowsOf(reader: EventReader, options: Options, newest: number): AsyncGenerator<EventList> {
  const { name, all, limit, follow } = options;
  const wantsEach = name !== undefined || all === true || limit !== undefined || follow === true;
  if (wantsEach) return yield* pagesOf(reader, options, newest);
  for await (const page of pagesOf(reader, options, newest * eventsPerLine)) {
    const rows = joinEvents(page.events);
    const isCut = !isWhole(options) && rows.length > newest;
    yield isCut ? { ...page, events: rows.slice(-newest), truncated: true } : { ...page, events: rows };
  }
}

async function* pagesOf(reader: EventReader, options: Options, newest: number): AsyncGenerator<EventList> {
  const pages = isWhole(options)
    ? reader.all()
    : [await reader.newest(Math.min(options.limit ?? newest, mostPerPage))];
  let incomplete: string | undefined;
  for await (const page of pages) {
    incomplete ??= page.incomplete;
    yield page;
  }
  if (incomplete !== undefined) notice(`warning: ${incomplete}`);
}

/** One JSON document, written page by page, since all events of a year may not fit into memory. */
async function printDocument(pages: AsyncIterable<EventList>): Promise<void> {
  let before = "";
  let lastSeq = 0;
  let truncated = false;
  let incomplete = "";
  for await (const page of pages) {
    if (before === "") before = `{"schema":${JSON.stringify(page.schema)},"events":[\n`;
    lastSeq = page.lastSeq;
    truncated = page.truncated === true;
    if (page.incomplete !== undefined) incomplete = `"incomplete":${JSON.stringify(page.incomplete)},`;
    for (const event of page.events) {
      process.stdout.write(before + JSON.stringify(event));
      before = ",\n";
    }
  }
  process.stdout.write(
    `${before === ",\n" ? "\n" : before}],${truncated ? '"truncated":true,' : ""}${incomplete}"lastSeq":${lastSeq}}\n`,
  );
}

/** Names of events, separated by commas and over several options. @throws CommanderError naming the nearest one */
function readNames(text: string, before: readonly string[] = []): readonly string[] {
  const known = Object.keys(eventSchemas);
  const titled = new Map(
    known.flatMap((name) => [eventTitle(name), eventLabel(name).toUpperCase()].map((title) => [title, name])),
  );
  const names = text
    .split(",")
    .map((name) => name.trim().toUpperCase())
    .map((name) => titled.get(name) ?? name.replaceAll(" ", "_"));
  for (const name of names)
    if (!known.includes(name)) {
      const near = nearestName(name, known);
      const hint = near === null ? `Valid names: ${known.join(", ")}.` : `Did you mean ${near}?`;
      throw new CommanderError(exitCodes.usage, "name", `Unknown event ${name}. ${hint}`);
    }
  return [...before, ...names];
}
