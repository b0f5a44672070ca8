import { type ChildProcess, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

type App = "health-server" | "node-agent" | "demo-server";

/** One of our programs, started as an operator would start it, again and again. */
export class Program {
  readonly name: string;
  readonly #app: App;
  readonly #environment: NodeJS.ProcessEnv;
  #child: ChildProcess | null = null;
  #exited: Promise<number> = Promise.resolve(0);

  constructor(app: App, name: string, environment: NodeJS.ProcessEnv) {
    this.name = name;
    this.#app = app;
    this.#environment = environment;
  }

  /** Its exit code, once it has one; 1 where a signal ended it. */
  get exited(): Promise<number> {
    return this.#exited;
  }

  start(): void {
    if (this.#child !== null) return;
    // Beside this file in the package that people install.
    const main = fileURLToPath(new URL(`ringrift-${this.#app}.js`, import.meta.url));
    const child = spawn(process.execPath, [main], {
      stdio: ["ignore", "inherit", "inherit"],
      // Their own group, so that Ctrl-C reaches them through us once and in order.
      detached: true,
      env: this.#environment,
    });
    this.#child = child;
    this.#exited = new Promise((resolve) => {
      child.once("error", (error) => {
        console.error(`Failed to start ${this.name}: ${error.message}`);
        resolve(1);
      });
      child.once("exit", (code) => {
        this.#child = null;
        resolve(code ?? 1);
      });
    });
  }

  signal(signal: NodeJS.Signals): void {
    this.#child?.kill(signal);
  }

  async kill(): Promise<void> {
    this.signal("SIGKILL");
    await this.#exited;
  }

  /** Ends it in good order, also when it is frozen. @returns its exit code */
  async stop(): Promise<number> {
    this.signal("SIGCONT");
    this.signal("SIGTERM");
    return await this.#exited;
  }
}
