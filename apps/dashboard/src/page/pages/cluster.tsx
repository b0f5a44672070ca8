import type { LeaderAnswer, MemberList, StatusMember } from "@ringrift/protocol";
import type { JSX } from "preact";
import { useAnswer } from "../ask.ts";
import { State } from "../sign.tsx";
import { type Column, Table } from "../table.tsx";
import { counted, span } from "../words.ts";
import { Page } from "./page.tsx";

const columns: readonly Column<StatusMember>[] = [
  { name: "Member", value: ({ id }) => id },
  { name: "Role", value: ({ role }) => role, choice: true },
  {
    name: "Connection",
    value: ({ link, retired }) => (retired == null ? link : "retired"),
    show: ({ link, retired }) => (retired == null ? <State state={link} /> : "retired"),
    choice: true,
  },
  {
    name: "Last seen",
    value: ({ lastSeenSeconds }) => lastSeenSeconds,
    show: ({ lastSeenSeconds }) => (lastSeenSeconds === null ? "never" : `${span(0, lastSeenSeconds)} ago`),
  },
  { name: "Version", value: ({ version }) => version, choice: true },
  { name: "Reason", value: ({ reason, retired }) => retired?.reason ?? reason, isText: true },
];

/** Who leads, by which majority, and every member. */
export function ClusterPage(): JSX.Element {
  const leader = useAnswer<LeaderAnswer>("v1/leader", 2);
  const members = useAnswer<MemberList>("v1/members", 5);
  return (
    <>
      <Page title="Cluster" answer={leader}>
        {leader.value !== null && <Leader answer={leader.value} />}
      </Page>
      <Page title="Members" answer={members}>
        <Table
          label="members"
          columns={columns}
          rows={members.value?.members ?? []}
          keyOf={({ id }) => id}
          empty="No members."
        />
      </Page>
    </>
  );
}

function Leader({
  answer: { leaderId, epoch, elector, quorum, mesh },
}: {
  answer: LeaderAnswer;
}): JSX.Element {
  const spare = quorum.have - quorum.need;
  return (
    <>
      <p>
        {leaderId === null ? <b class="critical">■ No leader</b> : <b>{leaderId} is the leader</b>}{" "}
        <span class="dim">
          in epoch {epoch}, election backend: {elector}
        </span>
      </p>
      <p class={quorum.held ? "" : "critical"}>
        {quorum.have} of {counted(quorum.voters.length, "server")} connected, {quorum.need} required for
        quorum.{" "}
        {quorum.held
          ? spare === 0
            ? "One more server failure would cause a loss of quorum."
            : `The cluster can lose ${spare} more and keep quorum.`
          : "No leader can be elected without quorum."}
      </p>
      <ul>
        {quorum.voters.map(({ id, reachable }) => (
          <li key={id}>
            <State state={reachable ? "alive" : "down"} /> {id}
          </li>
        ))}
      </ul>
      {mesh.warnings.map((warning) => (
        <p key={warning} class="warning">
          ▲ {warning}
        </p>
      ))}
    </>
  );
}
