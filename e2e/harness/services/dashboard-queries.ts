import { readdirSync, readFileSync } from "node:fs";

interface Dashboard {
  readonly title: string;
  readonly panels: readonly {
    readonly title: string;
    readonly targets: readonly { readonly expr: string }[];
  }[];
  readonly templating: { readonly list: readonly { readonly definition?: string }[] };
}

export interface DashboardQuery {
  readonly where: string;
  readonly expr: string;
}

/** Every query of the dashboards in a folder, as Grafana sends it when all nodes and GPUs are chosen. */
export function dashboardQueries(folder: URL): readonly DashboardQuery[] {
  const files = readdirSync(folder).filter((name) => name.endsWith(".json"));
  return files.flatMap((name) => {
    const dashboard = JSON.parse(readFileSync(new URL(name, folder), "utf8")) as Dashboard;
    const lists = dashboard.templating.list.flatMap(({ definition = "" }) => {
      const metric = /^label_values\((.+), \w+\)$/.exec(definition)?.[1];
      return metric === undefined ? [] : [{ title: "its variables", targets: [{ expr: metric }] }];
    });
    return [...dashboard.panels, ...lists].flatMap(({ title, targets }) =>
      targets.map(({ expr }) => ({
        where: `${dashboard.title}: ${title}`,
        expr: expr.replaceAll(/\$(node|gpu)\b/g, ".*").replaceAll("$__rate_interval", "1m"),
      })),
    );
  });
}
