import { type ChildProcess, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

type App = "health-server" | "node-agent" | "demo-server";

/** A server or agent as a restartable child process. */
export class ServiceProcess {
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

  /** Resolves to the exit code, or to 1 if a signal killed the process. */
  get exited(): Promise<number> {
    return this.#exited;
  }

  start(): void {
    if (this.#child !== null) return;
    // Next to this file in the release bundle.
    const main = fileURLToPath(new URL(`ringrift-${this.#app}.js`, import.meta.url));
    const child = spawn(process.execPath, [main], {
      stdio: ["ignore", "inherit", "inherit"],
      // A separate process group, so that Ctrl-C reaches the services only through this process, once and in order.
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

  /** Stops it gracefully, even if it is suspended. @returns its exit code */
  async stop(): Promise<number> {
    this.signal("SIGCONT");
    this.signal("SIGTERM");
    return await this.#exited;
  }
}
