import type { JSX } from "preact";
import { showKeys } from "../keys.tsx";
import { onServer, summary } from "../live.ts";
import { session, signOut } from "../sign-in.tsx";
import { timeText } from "../words.ts";

export function Foot(): JSX.Element {
  const now = summary.value;
  const { until = null, actor } = session.value ?? {};
  const who = actor == null ? "" : ` as ${actor.name} (${actor.role ?? "no role"})`;
  return (
    <footer>
      {now === null || !now.isQuorumAtRisk ? (
        <a href="#/cluster">Cluster status</a>
      ) : (
        <a href="#/cluster" class={now.quorum.held && now.leaderId !== null ? "warning" : "critical"}>
          {now.election}
          {now.leaderId === null ? ", no known leader" : now.quorum.of > 1 && `, leader ${now.leaderId}`}
          {`, score ${now.score ?? "unknown"}`}
        </a>
      )}
      {actor?.via === "proxy" && <span>Signed in{who}</span>}
      {until !== null && (
        <>
          <span>
            Signed in{who} until {timeText(until)}
          </span>
          <button type="button" onClick={signOut}>
            Sign out
          </button>
        </>
      )}
      <a href={onServer("manual")}>Manual</a>
      <a href="docs">API</a>
      <a href="metrics">Metrics</a>
      <a href="status">Status as JSON</a>
      <button type="button" onClick={showKeys}>
        Keyboard shortcuts
      </button>
      {now !== null && (
        <span>
          Version {now.server.version} on {now.server.id}
        </span>
      )}
    </footer>
  );
}
