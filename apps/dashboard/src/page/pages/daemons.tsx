import type { DaemonList, DaemonLogsAnswer, StatusDaemon } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { nodeLink } from "../address.ts";
import { change, getAsOperator, useAnswer } from "../ask.ts";
import { Dialog } from "../dialog.tsx";
import { State } from "../sign.tsx";
import { showToOperator } from "../sign-in.tsx";
import { type Column, Table } from "../table.tsx";
import { percent, timeText } from "../words.ts";
import { Page } from "./page.tsx";

/** So often the log of a dialog is read again. */
const renewMs = 2000;

const columns: readonly Column<StatusDaemon>[] = [
  { name: "Daemon", value: ({ name }) => name },
  { name: "Node", value: ({ node }) => node, show: ({ node }) => <a href={nodeLink(node)}>{node}</a> },
  {
    name: "State",
    value: stateOf,
    show: (daemon) => <State state={stateOf(daemon)} />,
    choice: true,
  },
  { name: "Restarts", value: ({ restarts }) => restarts },
  { name: "Failed checks", value: ({ errorRate }) => errorRate, show: ({ errorRate }) => percent(errorRate) },
  {
    name: "Log",
    value: () => "",
    show: (daemon) => (
      <button type="button" onClick={() => showToOperator(() => <LogDialog daemon={daemon} />)}>
        Logs and restart…
      </button>
    ),
  },
];

/** What a node that does not answer said last is not how the daemon is now. */
function stateOf({ stale, state }: StatusDaemon): string {
  return stale === true ? "unknown" : state;
}

export function DaemonsPage(): JSX.Element {
  const answer = useAnswer<DaemonList>("v1/daemons", 3);
  return (
    <Page title="Daemons" answer={answer}>
      <DaemonsTable daemons={answer.value?.daemons ?? []} />
    </Page>
  );
}

export function DaemonsTable({
  daemons,
  isPart = false,
}: {
  daemons: readonly StatusDaemon[];
  isPart?: boolean;
}): JSX.Element {
  return (
    <Table
      isPart={isPart}
      label="daemons"
      columns={columns}
      rows={daemons}
      keyOf={({ node, name }) => `${node} ${name}`}
      empty="No supervised daemons. Define them in the file specified by RINGRIFT_DAEMONS_FILE."
    />
  );
}

function LogDialog({ daemon: { node, name } }: { daemon: StatusDaemon }): JSX.Element {
  const path = `v1/nodes/${encodeURIComponent(node)}/daemons/${encodeURIComponent(name)}`;
  const [logs, setLogs] = useState<DaemonLogsAnswer | null>(null);
  const [said, setSaid] = useState("Loading…");
  const look = (): Promise<void> =>
    getAsOperator<DaemonLogsAnswer>(`${path}/logs?lines=100`).then(
      (answer) => {
        setLogs(answer);
        setSaid("");
      },
      (error: Error) => setSaid(error.message),
    );
  useEffect(() => {
    void look();
    const timer = setInterval(look, renewMs);
    return () => clearInterval(timer);
  }, []);
  const restart = async (): Promise<void> => {
    setSaid(`Restarting ${name}…`);
    await change("POST", `${path}/restart`).then(look, (error: Error) => setSaid(error.message));
  };
  return (
    <Dialog title={`${name} on ${node}`}>
      <p role="status">{said}</p>
      {logs !== null && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: who has no mouse scrolls it with the arrow keys.
        <pre tabIndex={0}>
          {logs.lines.length === 0
            ? "No log output."
            : logs.lines.map(({ timeMs, text }) => `${timeText(timeMs / 1000)}  ${text}`).join("\n")}
        </pre>
      )}
      <button type="button" class="main" onClick={restart}>
        Restart {name}
      </button>
    </Dialog>
  );
}
