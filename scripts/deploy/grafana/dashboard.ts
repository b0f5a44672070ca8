import type { GeneratedPage } from "../../generated-page.ts";

/** Grafana replaces it by the Prometheus that the reader chose, so the file names none. */
const datasource = { type: "prometheus", uid: `\${datasource}` } as const;

interface Query {
  readonly expr: string;
  /** `{{node}} GPU {{gpu}}`; in a table, the heading of the column. */
  readonly legend: string;
}

/** A value that is a word: its name and colour. */
export type Words = Readonly<Record<number, readonly [text: string, color: string]>>;

export interface Panel {
  readonly title: string;
  /** What the reader learns from it. */
  readonly description: string;
  readonly type: "timeseries" | "state-timeline" | "status-history" | "stat" | "table";
  readonly queries: readonly Query[];
  /** A unit of Grafana: `percentunit`, `bytes`, `celsius`, `watt`. */
  readonly unit?: string;
  readonly max?: number;
  readonly words?: Words;
  /** From this value on, a number is shown in red. */
  readonly redFrom?: number;
  /** Of 24. */
  readonly width: number;
}

export interface Dashboard {
  readonly name: string;
  readonly title: string;
  /** By name, the query that lists the values. */
  readonly variables: Readonly<Record<string, string>>;
  readonly panels: readonly Panel[];
}

/** `deploy/grafana/NAME.json`, for import by hand and for provisioning alike. */
export function dashboardPage({ name, title, variables, panels }: Dashboard): GeneratedPage {
  const document = {
    uid: `ringrift-${name}`,
    title: `RingRift: ${title}`,
    tags: ["ringrift"],
    schemaVersion: 41,
    editable: true,
    graphTooltip: 1,
    refresh: "30s",
    time: { from: "now-3h", to: "now" },
    templating: {
      list: [
        { name: "datasource", label: "Prometheus", type: "datasource", query: "prometheus" },
        ...Object.entries(variables).map(([variable, values]) => variableOf(variable, values)),
      ],
    },
    links: [
      {
        type: "dashboards",
        title: "RingRift",
        tooltip: "",
        icon: "external link",
        targetBlank: false,
        tags: ["ringrift"],
        asDropdown: false,
        includeVars: true,
        keepTime: true,
      },
    ],
    panels: placed(panels).map(({ panel, x, y }, index) => panelOf(panel, index + 1, x, y)),
  };
  return { path: `deploy/grafana/ringrift-${name}.json`, text: `${JSON.stringify(document, null, 2)}\n` };
}

function variableOf(name: string, query: string): object {
  const label = name === "gpu" ? "GPU" : name.charAt(0).toUpperCase() + name.slice(1);
  return {
    name,
    label,
    type: "query",
    datasource,
    query: { query, refId: name },
    definition: query,
    refresh: 2,
    sort: 3,
    multi: true,
    // All nodes at once would be thousands of lines.
    ...(name === "node"
      ? {}
      : { includeAll: true, allValue: ".*", current: { text: ["All"], value: ["$__all"] } }),
  };
}

const heights: Readonly<Record<Panel["type"], number>> = {
  stat: 4,
  timeseries: 8,
  "state-timeline": 8,
  "status-history": 8,
  table: 10,
};

/** From left to right; a panel that does not fit begins a new row. */
function placed(
  panels: readonly Panel[],
): readonly { readonly panel: Panel; readonly x: number; readonly y: number }[] {
  let [x, y, rowHeight] = [0, 0, 0];
  return panels.map((panel) => {
    if (x + panel.width > 24) [x, y, rowHeight] = [0, y + rowHeight, 0];
    const place = { panel, x, y };
    x += panel.width;
    rowHeight = Math.max(rowHeight, heights[panel.type]);
    return place;
  });
}

function panelOf(panel: Panel, id: number, x: number, y: number): object {
  const { title, description, type, queries, unit = "short", max, words, redFrom, width } = panel;
  const isNow = type === "stat" || type === "table";
  return {
    id,
    type,
    title,
    description,
    datasource,
    gridPos: { h: heights[type], w: width, x, y },
    targets: queries.map(({ expr, legend }, index) => ({
      refId: String.fromCharCode(65 + index),
      datasource,
      expr,
      legendFormat: legend,
      ...(isNow ? { instant: true, range: false } : { range: true }),
      format: type === "table" ? "table" : "time_series",
    })),
    fieldConfig: {
      defaults: {
        unit,
        min: type === "timeseries" ? 0 : undefined,
        max,
        mappings: words === undefined ? [] : [{ type: "value", options: mapped(words) }],
        thresholds: {
          mode: "absolute",
          steps: [
            { color: "green", value: null },
            ...(redFrom === undefined ? [] : [{ color: "red", value: redFrom }]),
          ],
        },
        custom: type === "timeseries" ? { lineWidth: 1, fillOpacity: 5, showPoints: "never" } : undefined,
      },
      overrides: type === "table" ? columnsOf(queries) : [],
    },
    options: options[type],
    transformations:
      type === "table"
        ? [
            { id: "merge", options: {} },
            { id: "organize", options: { excludeByName: { Time: true } } },
          ]
        : undefined,
  };
}

function mapped(words: Words): object {
  return Object.fromEntries(
    Object.entries(words).map(([value, [text, color]], index) => [value, { text, color, index }]),
  );
}

/** A table names its columns after the letters of its queries. A node leads to its own dashboard. */
function columnsOf(queries: readonly Query[]): readonly object[] {
  const link = { title: "View node", url: `/d/ringrift-node?var-node=\${__value.text}` };
  return [
    { matcher: { id: "byName", options: "node" }, properties: [{ id: "links", value: [link] }] },
    ...queries.map(({ legend }, index) => ({
      matcher: {
        id: "byName",
        options: queries.length === 1 ? "Value" : `Value #${String.fromCharCode(65 + index)}`,
      },
      properties: [{ id: "displayName", value: legend }],
    })),
  ];
}

const legend = { displayMode: "list", placement: "bottom", showLegend: true, calcs: [] } as const;
const rows = { showValue: "auto", rowHeight: 0.8, legend: { ...legend, showLegend: false } } as const;
const options: Readonly<Record<Panel["type"], object>> = {
  stat: {
    reduceOptions: { calcs: ["lastNotNull"], fields: "", values: false },
    colorMode: "value",
    graphMode: "none",
    textMode: "value_and_name",
  },
  timeseries: { legend, tooltip: { mode: "multi", sort: "desc" } },
  "state-timeline": { ...rows, mergeValues: true },
  "status-history": rows,
  table: { showHeader: true, cellHeight: "sm" },
};
