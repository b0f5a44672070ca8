import { subscriptionText } from "@ringrift/presentation/internal";
import type { ReceiverKind, ReceiverRow } from "@ringrift/protocol";
import { capitalized, type ReceiverKinds, type ReceiverList } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Advice } from "../advice.tsx";
import { getAsOperator, useAnswer } from "../ask.ts";
import { Dialog, show } from "../dialog.tsx";
import { type Entered, focus, Loading, Problem } from "../form.tsx";
import { useTitle } from "../frame/tab.ts";
import { Hero } from "../hero.tsx";
import { onServer } from "../live.ts";
import { Sign } from "../sign.tsx";
import { lacksRole, readSession, SignInForm, signInTitle } from "../sign-in.tsx";
import { counted, timeText } from "../words.ts";
import { ReceiverForm } from "./receiver-form.tsx";
import { forgetTests, TestOutcome, test } from "./test.tsx";

/** Who gets messages and whether they arrive. Here people add, test and repair receivers. */
export function MessagesPage(): JSX.Element {
  useTitle("Notifications");
  const { value, problem } = useAnswer<ReceiverList>("v1/receivers", 3);
  const { types: kinds = [], example = [] } = useAnswer<ReceiverKinds>("v1/receiver-types", 60).value ?? {};
  useEffect(() => {
    void readSession();
    return forgetTests;
  }, []);
  if (value === null) return <Loading problem={problem} />;
  const { receivers, headline = { tone: "unknown", title: "Notifications", text: "" } } = value;
  const mayChange = !lacksRole("admin");
  return (
    <>
      <Hero headline={headline} />
      <Problem text={problem} />
      <div class="columns">
        <div>
          {receivers.length > 0 && (
            <ul class="card entries" aria-label="Receivers">
              {receivers.map((row) => (
                <Receiver
                  key={row.name}
                  row={row}
                  all={receivers}
                  kind={mayChange ? kinds.find(({ type }) => type === row.type) : undefined}
                />
              ))}
            </ul>
          )}
          {!mayChange && (
            <section class="card" aria-label="Sign in">
              <h2 class="head">
                <span class="number">1</span> {signInTitle()}
              </h2>
              <SignInForm
                needs="admin"
                onDone={() => setTimeout(() => focus(document.querySelector(".kinds input")))}
              />
            </section>
          )}
          <Add kinds={kinds} all={receivers} mayChange={mayChange} />
        </div>
        <Example lines={example} />
      </div>
    </>
  );
}

const tones = { works: "ok", fails: "critical", off: "unknown", unknown: "unknown" } as const;

/** @param kind Undefined while the page may change nothing. */
function Receiver(props: {
  row: ReceiverRow;
  all: readonly ReceiverRow[];
  kind: ReceiverKind | undefined;
}): JSX.Element {
  const { row, all, kind } = props;
  const { name, title, state, target, answer, advice = "", waiting, lastMessageAt, isInFile } = row;
  const [problem, setProblem] = useState("");
  const edit = async (of: ReceiverKind): Promise<void> => {
    const { fields } = await getAsOperator<{ fields: Entered }>(`v1/receivers/${name}/fields`);
    forgetTests();
    show(() => (
      <Dialog title={`Edit ${title}`} onCancel={forgetTests}>
        <ReceiverForm kind={of} all={all} before={{ ...row, fields }} />
      </Dialog>
    ));
  };
  const facts = [
    capitalized(subscriptionText(row)),
    state === "off" && "standby: Alertmanager sends the notifications",
    lastMessageAt !== undefined && `last notification ${timeText(lastMessageAt)}`,
    waiting > 0 && counted(waiting, "notification queued", "notifications queued"),
    isInFile && "defined in the rules file",
  ];
  return (
    <li>
      <Sign tone={tones[state]} />
      <div>
        <b>{title}</b> <small class="dim">{target}</small>
        <p class="dim">{facts.filter(Boolean).join(" · ")}</p>
        {state === "fails" && (
          <p>
            <span class="critical">{answer}.</span> <Advice text={advice} />
          </p>
        )}
        <Problem text={problem} />
      </div>
      {kind !== undefined && (
        <div class="acts">
          <button type="button" aria-label={`Test ${name}`} onClick={() => test(name)}>
            Test
          </button>
          {!isInFile && (
            <button
              type="button"
              aria-label={`Edit ${name}`}
              onClick={() => edit(kind).catch((error: Error) => setProblem(error.message))}
            >
              Edit
            </button>
          )}
        </div>
      )}
      <TestOutcome place={name} />
    </li>
  );
}

/** Who has not signed in reads what to have ready, and has nothing to type yet. */
function Add(props: {
  kinds: readonly ReceiverKind[];
  all: readonly ReceiverRow[];
  mayChange: boolean;
}): JSX.Element {
  const { kinds, all, mayChange } = props;
  const [chosen, choose] = useState("");
  const kind = kinds.find(({ type }) => type === chosen) ?? kinds[0];
  return (
    <section class="card" aria-label="Add a receiver">
      <h2 class="head">
        {mayChange ? (
          "Add a receiver"
        ) : (
          <>
            <span class="number">2</span> Choose a receiver type{" "}
            <small>Each type lists what it requires.</small>
          </>
        )}
      </h2>
      <div class="kinds" role="radiogroup" aria-label="Receiver type">
        {kinds.map(({ type, title, needs }) => (
          <label key={type}>
            <input
              type="radio"
              name="kind"
              disabled={!mayChange}
              checked={mayChange && type === kind?.type}
              onChange={() => {
                forgetTests();
                choose(type);
              }}
            />
            <b>{title}</b> <small class="dim">{needs}</small>
          </label>
        ))}
      </div>
      {mayChange && kind !== undefined && <ReceiverForm key={kind.type} kind={kind} all={all} />}
    </section>
  );
}

function Example({ lines: [title, ...lines] }: { lines: readonly string[] }): JSX.Element {
  return (
    <section class="card todo" aria-label="Example notification">
      <h2>Example notification</h2>
      <div class="example">
        <p>
          <b>{title}</b>
        </p>
        {lines.map((line) => (
          <p key={line}>{line}</p>
        ))}
      </div>
      <p class="dim">
        Alerts with a common cause are grouped into one notification, even for a whole rack. If a server
        fails, another one takes over delivery.
      </p>
      <a href={onServer("manual/notifications")}>Notification documentation</a>
    </section>
  );
}
