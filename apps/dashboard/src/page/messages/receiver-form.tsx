import type { ReceiverKind, ReceiverRow } from "@ringrift/protocol";
import { durationText } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Advice } from "../advice.tsx";
import { change } from "../ask.ts";
import { close } from "../dialog.tsx";
import { type Entered, Form, Problem } from "../form.tsx";
import { forgetTests, TestOutcome, test } from "./test.tsx";

interface Props {
  readonly kind: ReceiverKind;
  readonly all: readonly ReceiverRow[];
  /** The receiver that is changed, with what was entered for it; undefined for a new one. */
  readonly before?: ReceiverRow & { readonly fields: Entered };
}

/** Adds or changes a receiver, and sends it a test message. */
export function ReceiverForm({ kind, all, before }: Props): JSX.Element {
  const { type, hint, fields, keepsList } = kind;
  // No receiver has such a name.
  const place = before === undefined ? "+" : "=";
  const [problem, setProblem] = useState("");
  /** The receiver that this form has saved, until its test is taken: the next try replaces it. */
  const [own, setOwn] = useState(before?.name);
  /** The fields begin anew after each. */
  const [added, setAdded] = useState(0);
  const send = async (entered: Entered): Promise<void> => {
    const name = own ?? (entered.name || freeName(type, all));
    if (own === undefined && all.some((row) => row.name === name))
      return setProblem(`Receiver ${name} already exists. Choose another name.`);
    await change("POST", "v1/receivers", {
      type,
      name,
      ...(own !== undefined && { replace: true }),
      ...settingsOf(entered, kind, before),
    });
    setProblem("");
    setOwn(name);
    if (!(await test(name, place)) || before !== undefined) return;
    setAdded(added + 1);
    setOwn(undefined);
  };
  const remove = async (): Promise<void> => {
    if (!confirm(`Remove receiver ${own}?`)) return;
    await change("DELETE", `v1/receivers/${own}`);
    forgetTests();
    setOwn(undefined);
    close();
  };
  const tell = (error: Error): void => setProblem(error.message);
  return (
    <Form onSend={(entered) => send(entered).catch(tell)}>
      <p class="dim">
        <Advice text={hint} />
      </p>
      <div class="fields" key={added}>
        {fields.map(({ name, label, example, isSecret, isOptional }) => (
          <label key={name}>
            {label}
            <input
              name={name}
              {...(name === "password" && { type: name })}
              autocomplete={name === "password" ? "new-password" : "off"}
              autocapitalize="off"
              spellcheck={false}
              defaultValue={before?.fields[name] ?? ""}
              placeholder={before !== undefined && isSecret ? "unchanged" : example}
              required={!isOptional && !(before !== undefined && isSecret)}
            />
          </label>
        ))}
      </div>
      <div class="fields" key={`options ${added}`}>
        {!keepsList && <Options kind={kind} all={all} {...(before && { before })} />}
        {(!keepsList || type === "alertmanager") && (
          <Select
            name="deadline"
            label="Wait for automation"
            of={["", "1800", "3600", "14400"]}
            chosen={String(before?.deadlineSeconds ?? "")}
            text={(seconds) => (seconds === "" ? "Never" : `Up to ${durationText(Number(seconds))}`)}
          />
        )}
        {own === undefined && (
          <label>
            Name
            <input name="name" autocapitalize="off" placeholder={freeName(type, all)} />
          </label>
        )}
      </div>
      <Problem text={problem} />
      <div class="acts">
        <button type="submit" class="main">
          {own === undefined ? "Add" : "Save"} and send test
        </button>
        {own !== undefined && (
          <button type="button" onClick={() => remove().catch(tell)}>
            Remove
          </button>
        )}
      </div>
      <TestOutcome place={place} />
    </Form>
  );
}

function freeName(type: string, all: readonly ReceiverRow[], number = 1): string {
  const name = number === 1 ? type : `${type}-${number}`;
  return all.some((row) => row.name === name) ? freeName(type, all, number + 1) : name;
}

function settingsOf(entered: Entered, { fields }: ReceiverKind, before: ReceiverRow | undefined): object {
  const { severity, quiet, remind, beside, deadline } = entered;
  return {
    fields: Object.fromEntries(fields.map(({ name }) => [name, entered[name]])),
    severity,
    quiet: quiet || null,
    remindSeconds: Number(remind) || null,
    besideAlertmanager: beside === undefined ? before?.besideAlertmanager : beside !== "",
    ...(deadline && { waitForAutomation: true, deadlineSeconds: Number(deadline) }),
    // The hours that people choose are those of their own clock.
    timeZone:
      before === undefined || (quiet && quiet !== before.quiet)
        ? Intl.DateTimeFormat().resolvedOptions().timeZone
        : before.timeZone,
  };
}

function Options({ kind, all, before }: Props): JSX.Element {
  const { severity = "warning", quiet, remindSeconds } = { quiet: null, ...kind, ...before };
  const hasAlertmanager = all.some(({ type }) => type === "alertmanager");
  return (
    <>
      <Select
        name="severity"
        label="Severity"
        of={["warning", "critical"]}
        chosen={severity}
        text={(value) => (value === "critical" ? "Critical only" : "All")}
      />
      <Select
        name="quiet"
        label="Quiet hours (warnings)"
        of={["", "22:00-07:00"]}
        chosen={quiet ?? ""}
        text={(hours) => hours.replace("-", " to ") || "Never"}
      />
      <Select
        name="remind"
        label="Reminders"
        of={["3600", "14400", "86400", ""]}
        chosen={String(remindSeconds ?? "")}
        text={(seconds) => (seconds === "" ? "Never" : `Every ${durationText(Number(seconds))}`)}
      />
      {hasAlertmanager && (
        <Select
          name="beside"
          label="Send alongside Alertmanager"
          of={["on", ""]}
          chosen={before?.besideAlertmanager === false ? "" : "on"}
          text={(value) => (value === "" ? "Only if it fails" : "Always")}
        />
      )}
    </>
  );
}

/** A value that a command has set is among the choices too, so that a change of something else keeps it. */
function Select(props: {
  name: string;
  label: string;
  of: readonly string[];
  chosen: string;
  text: (value: string) => string;
}): JSX.Element {
  const { name, label, of, chosen, text } = props;
  return (
    <label>
      {label}
      <select name={name}>
        {[...new Set([...of, chosen])].map((value) => (
          <option key={value} value={value} selected={value === chosen}>
            {text(value)}
          </option>
        ))}
      </select>
    </label>
  );
}
