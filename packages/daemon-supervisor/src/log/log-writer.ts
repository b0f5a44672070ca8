import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { Duplex } from "node:stream";
import { fileURLToPath } from "node:url";
import { LineSplitter } from "@ringrift/files/internal";
import { errorText } from "@ringrift/protocol/internal";
import { within } from "../deadline.ts";
import { markerVariable } from "../process/process-table.ts";
import type { LogOrder, LogTask, LogUpdate } from "./writer/messages.ts";

export interface LogWriterOptions {
  /** Marks the process, so that the next supervisor finds it. */
  readonly token: string;
  /** The log writers of earlier supervisors, which end when this one is ready. */
  readonly earlier: readonly { readonly pid: number; readonly startTicks: number }[];
  readonly onUpdate: (update: LogUpdate) => void;
  readonly onProblem: (text: string) => void;
}

const retryMs = 1_000;
/** How long a disk may take for the last lines; they are lost then. */
const finishMs = 2_000;
/** A log writer that does not answer holds nothing up for longer. */
const drainMs = 1_000;

const extension = import.meta.url.endsWith(".ts") ? "ts" : "js";

/**
 * The supervisor's side of the process that writes the daemons' logs. It restarts that process when
 * it ends.
 */
export class LogWriter {
  readonly #options: LogWriterOptions;
  #child: ChildProcess | null = null;
  #channel: Duplex | null = null;
  #restart: NodeJS.Timeout | undefined;
  #tasks: readonly LogTask[] = [];
  #isOver = false;
  /** How it ended last; null once it has worked since. */
  #problem: string | null = null;
  #drains = 0;
  readonly #waiting = new Map<number, { readonly name: string; readonly done: () => void }>();

  constructor(options: LogWriterOptions, tasks: readonly LogTask[]) {
    this.#options = options;
    this.#tasks = tasks;
    this.#start();
  }

  /** The whole list of what is to be written, now and whenever it changes. */
  set(tasks: readonly LogTask[]): void {
    this.#tasks = tasks;
    this.#send({ type: "tasks", tasks });
  }

  /** Resolves when all that a daemon has written until now has arrived here. */
  async drain(name: string): Promise<void> {
    this.#drains += 1;
    const number = this.#drains;
    const done = new Promise<void>((done) => this.#waiting.set(number, { name, done }));
    this.#send({ type: "drain", name, number });
    await within(done, drainMs);
    this.#waiting.delete(number);
  }

  /** All daemons have ended, and with them its work. */
  async finish(): Promise<void> {
    this.#isOver = true;
    const child = this.#child;
    if (child === null || child.exitCode !== null) return;
    const exit = once(child, "exit");
    this.#send({ type: "finish" });
    await within(exit, finishMs);
    this.#release();
  }

  /** Lets it go on alone, for daemons that outlive this supervisor. */
  leave(): void {
    this.#isOver = true;
    this.#release();
  }

  #release(): void {
    this.#child?.unref();
    // What was sent is still read.
    this.#channel?.end();
  }

  #start(): void {
    if (this.#isOver) return;
    let child: ChildProcess;
    try {
      child = this.#spawn();
    } catch (error) {
      // As without memory. Other errors come as an event.
      this.#ended(errorText(error));
      return;
    }
    this.#child = child;
    child.once("error", (error) => this.#ended(error.message));
    child.once("exit", (code, signal) => this.#ended(signal ?? `exit code ${code}`));
    // Without file descriptors it is not started and has no pipe. Its error event follows.
    const { stdio }: Partial<ChildProcess> = child;
    const channel = stdio?.[3];
    if (!(channel instanceof Duplex)) return;
    this.#channel = channel;
    const lines = new LineSplitter();
    channel.on("data", (chunk: Buffer) => {
      for (const { text } of lines.push(chunk)) this.#take(JSON.parse(text) as LogUpdate);
    });
    channel.on("error", () => undefined);
    // Before any daemon starts: this process may end at any moment.
    this.#send({ type: "tasks", tasks: this.#tasks });
  }

  #spawn(): ChildProcess {
    const program = fileURLToPath(new URL(`./writer/main.${extension}`, import.meta.url));
    const earlier = this.#options.earlier.map(({ pid, startTicks }) => `${pid}:${startTicks}`);
    return spawn(
      process.execPath,
      ["--max-old-space-size=64", "--max-semi-space-size=4", program, ...earlier],
      {
        // A session of its own: what ends the supervisor's terminal does not end it.
        detached: true,
        stdio: ["ignore", "ignore", "ignore", "pipe"],
        env: { PATH: process.env.PATH, [markerVariable]: this.#options.token },
      },
    );
  }

  #ended(how: string): void {
    if (this.#isOver || this.#restart !== undefined) return;
    this.#child = null;
    this.#channel = null;
    // Once for a host that has no process or file descriptor for it for a long time.
    if (how !== this.#problem)
      this.#options.onProblem(
        `The daemon log writer exited (${how}) and is being restarted. Daemons keep running.`,
      );
    this.#problem = how;
    this.#restart = setTimeout(() => {
      this.#restart = undefined;
      this.#start();
    }, retryMs).unref();
  }

  #send(order: LogOrder): void {
    this.#channel?.write(`${JSON.stringify(order)}\n`);
  }

  #take(update: LogUpdate): void {
    this.#problem = null;
    this.#options.onUpdate(update);
    for (const [number, { name, done }] of this.#waiting)
      if (name === update.name && number <= update.drained) done();
  }
}
