import { type EventRow, membersOf } from "@ringrift/presentation/internal";
import { type AlertList, naturalOrder } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { nodeLink } from "./address.ts";
import { useAnswer } from "./ask.ts";
import { eventNode, eventText } from "./event-text.tsx";
import { count } from "./words.ts";

type Member = readonly [node: string, text: string];

const maxMembers = 200;

/** Expands a row to the nodes that it stands for. `list` runs only while it is expanded. */
export function Members({ list }: { list: () => JSX.Element }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <details class="members" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary class="dim">Affected nodes</summary>
      {isOpen && list()}
    </details>
  );
}

export function MemberList({ members }: { members: readonly Member[] }): JSX.Element {
  return (
    <ul>
      {members.slice(0, maxMembers).map(([node, text]) => (
        <li key={node + text}>
          <a href={nodeLink(node)}>{node}</a> {text}
        </li>
      ))}
      {members.length > maxMembers && <li class="dim">and {count(members.length - maxMembers)} more</li>}
    </ul>
  );
}

export function EventMembers({ row }: { row: EventRow }): JSX.Element | null {
  return row.members === undefined ? null : <Members list={() => <EventMemberList row={row} />} />;
}

/** The members of an open incident have no events yet, so they come from the open alerts. */
function EventMemberList({ row: { data, members = [] } }: { row: EventRow }): JSX.Element {
  const { value, problem } = useAnswer<AlertList>(data.alertId === undefined ? "" : "v1/alerts");
  const open = membersOf({ id: String(data.alertId), kind: String(data.kind) }, value?.alerts ?? []);
  const all = [
    ...open.flatMap(({ node, summary, state }): Member[] =>
      state === "resolved" ? [] : [[node ?? "", summary]],
    ),
    ...members.map((event): Member => [eventNode(event) ?? "", eventText(event)]),
  ].sort(([a], [b]) => naturalOrder(a, b));
  if (all.length > 0) return <MemberList members={all} />;
  return (
    <p class="dim">{problem || (value === null ? "Loading…" : "The listed events do not name the nodes.")}</p>
  );
}
