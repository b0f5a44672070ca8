import { type CliConfig, loadConfig } from "@ringrift/config";
import { commandName, withCommandName } from "@ringrift/presentation/internal";
import { readSeconds, readServerAddress } from "@ringrift/protocol/internal";
import { type Command, Option } from "commander";
import { ChangeRetries } from "./ask/change-retries.ts";
import type { ClientOptions } from "./ask/client.ts";
import { type FirstAnswer, firstAnswer } from "./ask/first-answer.ts";
import { type AskingSettings, askingSettings, configFile } from "./ask/host-settings.ts";
import { readToken, tokenIfReadable } from "./ask/token-file.ts";
import { badValue } from "./option-value.ts";
import { screenWidth } from "./screens/table.ts";

interface Options {
  readonly server?: string;
  readonly timeout: number;
  readonly json?: boolean;
  readonly config?: string;
  readonly tokenFile?: string;
  readonly meshTlsCaFile?: string;
  readonly meshTlsCertFile?: string;
  readonly meshTlsKeyFile?: string;
}

/** The servers answer within 5 s, at the latest that the outcome is not known. */
const longestAgreementMs = 10_000;
/** Agents serve plain HTTP, even in a cluster with mutual TLS. */
const agentPort = 8791;

/** What a verb has to say, for programs and for people. */
export interface Answer {
  readonly json: unknown;
  readonly screen: string;
}

/** The options that every verb shares, and what they mean: whom to ask, how long to wait, how to answer. */
export class CommandLine {
  readonly #program: Command;
  readonly #retries = new ChangeRetries();
  #settings: AskingSettings | undefined;

  /** Adds its options to `program`. */
  constructor(program: Command) {
    this.#program = program
      .addOption(
        new Option(
          "--server <address>",
          "Server or agent to query: host, host:port or URL; a comma-separated list is tried in order (default: RINGRIFT_SERVERS, the configuration file, or 127.0.0.1:8790)",
        ),
      )
      .addOption(
        new Option("--timeout <duration>", "Request timeout, in seconds or with a unit")
          .default(5)
          .argParser(seconds),
      )
      .option(
        "--token-file <file>",
        "File containing an API token (default: RINGRIFT_API_TOKEN_FILE or the configuration file)",
      )
      .option("--json", "Print JSON output")
      .option("--config <file>", "Configuration file (default: /etc/ringrift/ringrift.yaml, if present)")
      .option(
        "--mesh-tls-ca-file <file>",
        "CA certificate for verifying servers (PEM); replaces the system CAs",
      )
      .option("--mesh-tls-cert-file <file>", "Client certificate for mutual TLS (PEM)")
      .option("--mesh-tls-key-file <file>", "Client private key for mutual TLS (PEM)");
  }

  get asJson(): boolean {
    return this.#options().json === true;
  }

  /** Whether a long list is cut: a person reads the worst on a terminal, and a program after a pipe wants all. */
  get isShort(): boolean {
    return Number.isFinite(screenWidth()) && !this.asJson;
  }

  /** True on a node of a secure cluster, for a user who can read neither a token nor the node key. */
  async lacksCredentials(): Promise<boolean> {
    if (this.#options().server !== undefined || !this.#asking().isSecure) return false;
    const [first] = this.servers();
    return (first?.token ?? (await first?.fallbackToken?.())) == null;
  }

  get timeoutMs(): number {
    return Math.ceil(this.#options().timeout * 1000);
  }

  /** The options that are settings too, by their names. */
  get flags(): Readonly<Record<string, string | undefined>> {
    const { config, meshTlsCaFile, meshTlsCertFile, meshTlsKeyFile } = this.#options();
    return {
      config,
      "mesh-tls-ca-file": meshTlsCaFile,
      "mesh-tls-cert-file": meshTlsCertFile,
      "mesh-tls-key-file": meshTlsKeyFile,
    };
  }

  /**
   * Asks the server that `--server` names, or the configured ones in turn.
   *
   * @throws CommanderError on an address that is none; as {@link firstAnswer}, and as `askingSettings` on bad files
   */
  async ask<Value>(question: (server: ClientOptions) => Promise<Value>): Promise<FirstAnswer<Value>> {
    return await firstAnswer(this.servers(), question);
  }

  /**
   * Has the servers change something: sends the API token, and waits for as long as servers may need to agree. A slow server has
   * the next one asked as well, so it must do no harm to ask for the change twice.
   *
   * @param only The one server to ask where that would do harm, and how long it may take.
   * @throws as {@link ask}
   */
  async change<Value>(
    question: (server: ClientOptions) => Promise<Value>,
    only?: Pick<ClientOptions, "server" | "timeoutMs">,
  ): Promise<Value> {
    const token = this.#givenToken();
    const timeoutMs = Math.max(this.timeoutMs, only?.timeoutMs ?? longestAgreementMs);
    const servers = this.servers().filter(({ server }) => only === undefined || server === only.server);
    const { value } = await this.#retries.run(() =>
      firstAnswer(servers, (server) =>
        question({ ...server, token: token ?? server.token ?? null, timeoutMs }),
      ),
    );
    return value;
  }

  /** This host's agent, unless `--server` names another program. @throws as {@link ask} */
  agent(): ClientOptions {
    const [first, second] = this.servers();
    const { server: given } = this.#options();
    if (first === undefined || (given !== undefined && second !== undefined))
      throw badValue("server", given ?? "", "a single agent address, unless --node is specified");
    const server = baseUrl(given?.split(",")[0] ?? "127.0.0.1", { port: agentPort });
    return {
      http: first.http,
      timeoutMs: first.timeoutMs,
      server,
      token: this.#givenToken() ?? this.#token(server),
    };
  }

  /** The server that `--server` names, or the configured ones. @throws as {@link ask} */
  servers(): readonly ClientOptions[] {
    const { server } = this.#options();

    const { http, servers, isSecure } = this.#asking();
    const given = server
      ?.split(",")
      .map((text) => baseUrl(text, { isSecure: isSecure && !text.endsWith(`:${agentPort}`) }));
    return [...new Set(given ?? servers)].map((address) => ({
      server: address,
      timeoutMs: this.timeoutMs,
      http,
      token: this.#token(address),
      fallbackToken: () => this.#readOnlyToken(address),
    }));
  }

  /** The settings of file and environment. @param judgesAll Those of servers and agents too, and their credentials. @throws ConfigError */
  config(judgesAll: boolean = false): CliConfig {
    const flags = { config: configFile(this.#options().config) };
    return loadConfig("cli", {
      flags,
      env: process.env,
      judgesAll,
      judgesTokens: judgesAll,
      withoutCredentials: !judgesAll,
    });
  }

  print({ json, screen }: Answer): void {
    process.stdout.write(this.asJson ? `${JSON.stringify(json, null, 2)}\n` : `${typed(screen)}\n`);
  }

  /** For changes, an unreadable RINGRIFT_API_TOKEN_FILE is an error. Reading may succeed without it. */
  #givenToken(): string | null {
    return readToken(this.#options().tokenFile ?? process.env.RINGRIFT_API_TOKEN_FILE);
  }

  #token(address: string): string | null {
    const configured = this.#isOwnCluster(address) ? this.#asking().tokenFile : null;
    return (
      readToken(this.#options().tokenFile) ??
      tokenIfReadable(process.env.RINGRIFT_API_TOKEN_FILE ?? configured)
    );
  }

  async #readOnlyToken(address: string): Promise<string | null> {
    if (!this.#isOwnCluster(address)) return null;
    const { readOnly } = this.#asking();
    const viewer = tokenIfReadable(process.env.RINGRIFT_VIEWER_TOKEN_FILE ?? readOnly.viewerTokenFile);
    if (viewer !== null || !address.startsWith("https:")) return viewer;
    // Loading the mesh would slow down every command.
    return (await import("./ask/node-token.ts")).ownNodeToken(readOnly);
  }

  /** This cluster's tokens must not be sent to another one. */
  #isOwnCluster(address: string): boolean {
    const isLocal = /^(?:localhost|127\.0\.0\.1|\[::1\])$/.test(new URL(address).hostname);
    return isLocal || this.#asking().servers.includes(address);
  }

  #asking(): AskingSettings {
    this.#settings ??= askingSettings(this.flags, notice);
    return this.#settings;
  }

  #options(): Options {
    return this.#program.opts<Options>();
  }
}

/** Command lines for the end of a help text. */
export function examples(...lines: readonly string[]): string {
  return ["\nExamples:", ...lines.map((line) => `  $ ${line}`)].join("\n");
}

/** Text for people with commands that they can type as they stand. */
export function typed(text: string): string {
  return withCommandName(text, commandName(process.env));
}

/** Something the reader should know that is no part of the answer. */
export function notice(text: string): void {
  process.stderr.write(`${typed(text)}\n`);
}

/** Aborts when a person or the system ends the command. */
export function interrupted(): AbortSignal {
  const interrupt = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => interrupt.abort());
  return interrupt.signal;
}

function baseUrl(text: string, defaults: Parameters<typeof readServerAddress>[1]): string {
  const address = readServerAddress(text, defaults);
  if (address === null) throw badValue("server", text, "host, host:port or an HTTP(S) URL");
  return address.base;
}

function seconds(text: string): number {
  const value = readSeconds(text);
  if (value !== null && value > 0 && value <= 3600) return value;
  throw badValue("timeout", text, "a positive duration up to 1h, such as 10 or 30s");
}
