import { expect, it } from "vitest";
import { complete } from "./complete-receiver.test.kit.ts";
import { RulesError } from "./rules-error.ts";
import { parseRulesFile } from "./rules-file.ts";

function errorsIn(text: string): readonly string[] {
  try {
    parseRulesFile(text, "rules.yaml", complete);
    return [];
  } catch (error) {
    if (error instanceof RulesError) return error.message.split("\n");
    throw error;
  }
}

it("parses overrides and rules in short and long form", () => {
  const { faults, rules } = parseRulesFile(
    `faults:
  swap_low: info
  gpu_slowed: { severity: critical, after: 10m }
  node_down: { after: 0 }
rules:
  busy: cpu_utilization_ratio > 95% for 1h
  hot_gpu:
    when: gpu_temperature_celsius > 85 for 10m
    severity: critical
    summary: GPU {gpu} is at {value} °C
    action: Check fans and airflow.
    nodes: gpu-*
    label: rack=r12
`,
    "rules.yaml",
    complete,
  );
  expect([...faults]).toEqual([
    ["swap_low", { severity: "info" }],
    ["gpu_slowed", { severity: "critical", afterSeconds: 600 }],
    ["node_down", { afterSeconds: 0 }],
  ]);
  expect(rules).toMatchObject([
    { name: "busy", severity: "warning", summary: null, action: "", nodes: null, label: null },
    {
      name: "hot_gpu",
      severity: "critical",
      summary: "GPU {gpu} is at {value} °C",
      nodes: "gpu-*",
      label: "rack=r12",
    },
  ]);
});

it("parses receivers, and reports an invalid one with its line", () => {
  const text = `receivers:
  slack: https://hooks.slack.com/services/1
  night: { type: pagerduty, target: "https://key@events.pagerduty.com", severity: critical, remind: 4h }
`;
  expect(parseRulesFile(text, "rules.yaml", complete).receivers).toMatchObject([
    { name: "slack", type: "slack", target: "https://hooks.slack.com/services/1", severity: "warning" },
    { name: "night", type: "pagerduty", severity: "critical", remindSeconds: 14_400 },
  ]);
  expect(errorsIn("receivers:\n  slack: hooks\n  ntfy: { targt: https://ntfy.sh/a, remind: 1m }\n")).toEqual([
    "rules.yaml:2:3: receivers.slack is invalid. Invalid URL. Give a URL.",
    expect.stringMatching(/^rules.yaml:3:11: receivers.ntfy.targt is unknown; .* Did you mean target\?$/),
    'rules.yaml:3:3: receivers.ntfy has invalid reminder interval "1m"; expected never, or a duration of at least 5m, such as 4h',
  ]);
});

it.each([
  ["waitForAutomation: sometimes", "has an invalid waitForAutomation value"],
  ["waitForAutomation: true, deadline: soon", 'has invalid deadline "soon"'],
])("rejects a receiver with %s", (fields, expected) => {
  expect(errorsIn(`receivers:\n  ntfy: { target: https://ntfy.sh/a, ${fields} }\n`)).toEqual([
    expect.stringContaining(expected),
  ]);
});

it.each(["", "faults:\nrules:\n", "# nothing yet\n"])("An empty rules file has no rules: %j", (text) => {
  expect(parseRulesFile(text, "rules.yaml", complete).rules).toEqual([]);
});

it("reports each error with its line, the actual value and the expected one", () => {
  expect(
    errorsIn(`faults:
  gpu_slow: critical
  swap_low: { severity: wrning, after: soon }
  no_leader: info
rules:
  Hot: gpu_temperature_celsius > 85
  hot:
    when: gpu_temperature_celsius > 85
    for: 10m
    summary: GPU {index} is hot
  cold: { severity: info }
  odd: gpu_temprature_celsius > 85
rule: {}
`),
  ).toEqual([
    "rules.yaml:13:1: rule is unknown; expected one of faults, rules, receivers, limits, capacity, requeue, requeueLimit, requeueReservations. Did you mean rules?",
    "rules.yaml:2:3: faults.gpu_slow is not a known fault kind. Did you mean gpu_slowed? See `ringrift manual runbooks`",
    'rules.yaml:3:15: faults.swap_low.severity is "wrning"; expected info (no alert), warning or critical. Did you mean warning?',
    'rules.yaml:3:33: faults.swap_low.after is "soon"; expected a duration such as 30m, 1h30m or 3d, up to 1d',
    "rules.yaml:4:3: faults.no_leader cannot be overridden because it fires when there is no leader to evaluate rules",
    "rules.yaml:6:3: rules.Hot is not a valid rule name; expected up to 50 lowercase letters, digits, dashes and underscores, starting with a letter",
    'rules.yaml:9:5: rules.hot.for is unknown; append it to the condition: "when: gpu_temperature_celsius > 85 for 10m"',
    "rules.yaml:10:5: rules.hot.summary contains unknown placeholder {index}; expected one of {gpu}, {uuid}, {value}, {limit}",
    'rules.yaml:11:3: rules.cold has no condition; add one such as "when: gpu_temperature_celsius > 85 for 10m"',
    'rules.yaml:12:3: rules.odd is "gpu_temprature_celsius > 85": unknown metric gpu_temprature_celsius. Did you mean gpu_temperature_celsius?',
  ]);
});

it.each([
  ["rules: [a]", "rules.yaml:1:1: rules must be a mapping with one `key: value` per line"],
  ["- a", "rules.yaml:1:1: The file must be a mapping with one `key: value` per line"],
  ["rules:\n  a: b\n  a: c\n", "rules.yaml:3:3: invalid YAML: Map keys must be unique"],
  [
    `rules:\n${Array.from({ length: 101 }, (_, index) => `  r${index}: load_average > 1\n`).join("")}`,
    "rules.yaml:102:3: rules.r100 is rule number 101; the limit is 100",
  ],
])("rejects a malformed file: %j", (text, expected) => {
  expect(errorsIn(text)[0]).toContain(expected);
});

it("accepts a no-break space within block text", () => {
  const text =
    "rules:\n  hot:\n    when: gpu_temperature_celsius > 85\n    action: |-\n      Call:\u00a0facilities\n";
  expect(parseRulesFile(text, "rules.yaml", complete).rules).toMatchObject([
    { action: "Call:\u00a0facilities" },
  ]);
});

it.each([
  ["requeue: true", "expected off, advise or act"],
  ["requeueLimit: 0", "expected an integer from 1 to 1000"],
  ["requeueLimit: 1001", "expected an integer from 1 to 1000"],
  ["requeueLimit: [5]", "expected an integer from 1 to 1000"],
  ["requeueReservations: yes", "expected true or false"],
])("rejects %s", (line, expected) => {
  expect(errorsIn(`${line}\n`).join()).toContain(expected);
});

it("reads enumerated values in any letter case", () => {
  const text = (spell: (word: string) => string): string =>
    `requeue: <act>
requeueReservations: <true>
faults:
  swap_low: <info>
  gpu_lost: { severity: <critical>, recovery: <repair>, label: rack=R1, elsewhere: <drain> }
  gpu_slowed: { recovery: <advise> }
rules:
  full: <filesystem_available_bytes> < 100 <GiB> <for> 5m
  errors: <GPU_ERROR> 5 <times within> 1h
receivers:
  chat: { type: <slack>, target: "https://example.org/A", severity: <critical>, remind: <never> }
`.replace(/<(\w[\w ]*)>/g, (_, word: string) => spell(word));
  const parse = (spell: (word: string) => string) => parseRulesFile(text(spell), "rules.yaml", complete);
  const expected = parse((word) => word);
  expect(parse((word) => word.toUpperCase())).toEqual(expected);
  expect(parse((word) => word.toLowerCase())).toEqual(expected);
});
