import { freePort } from "../cluster/cluster.ts";
import { type Program, startCommand } from "../cluster/program.ts";

interface Sample {
  readonly metric: Readonly<Record<string, string>>;
  /** Time and value. */
  readonly value: readonly [number, string];
}

export interface Prometheus {
  readonly program: Program;
  readonly url: string;
  /** @throws Error for a query that Prometheus refuses. */
  query(expr: string): Promise<readonly Sample[]>;
}

/** Debian's Prometheus with this configuration, on a port of its own. @param folder Where its data goes. */
export async function startPrometheus(config: string, folder: string): Promise<Prometheus> {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const program = startCommand(
    "prometheus",
    [
      `--config.file=${config}`,
      `--storage.tsdb.path=${folder}/tsdb-${port}`,
      `--web.listen-address=127.0.0.1:${port}`,
    ],
    {},
  );
  return {
    program,
    url,
    query: async (expr) => {
      const answer = await fetch(`${url}/api/v1/query?${new URLSearchParams({ query: expr })}`);
      const { data, error } = (await answer.json()) as {
        readonly data?: { readonly result: readonly Sample[] };
        readonly error?: string;
      };
      if (data === undefined) throw new Error(`${expr}: ${error}`);
      return data.result;
    },
  };
}
