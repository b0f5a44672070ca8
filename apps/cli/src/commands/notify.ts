import { exitCodes } from "@ringrift/program/internal";
import { receiverListSchema, receiverTestSchema } from "@ringrift/protocol/internal";
import { type Command, Option } from "commander";
import { deleteJson, getAnswer, postJson } from "../ask/client.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { badValue, readDuration } from "../option-value.ts";
import { newReceiverText, receiversScreen, receiverTestText } from "../screens/receivers-screen.ts";

interface Options {
  readonly name?: string;
  readonly replace?: boolean;
  readonly severity: string;
  readonly remind?: number | "never";
  readonly quiet?: string;
  readonly timeZone?: string;
  readonly besideAlertmanager?: boolean;
  readonly waitForAutomation?: boolean;
  readonly deadline?: number;
}

const templateWarning =
  "Warning: {user} is not replaced for this type. To notify job owners, use owner-email.";
const receivers = "/v1/receivers";
/** A server waits for a mail server for a minute. */
const longestTestMs = 65_000;

export function addNotify(program: Command, line: CommandLine): void {
  const notify = program
    .command("notify")
    .description("List and manage notification receivers")
    .addHelpText(
      "after",
      examples(
        "ringrift notify",
        "ringrift notify add slack https://hooks.slack.com/services/T0000/B0000/SECRET",
        "ringrift notify test",
      ),
    )
    .action(async () => {
      const { value } = await line.ask((server) => getAnswer(receivers, receiverListSchema, server));
      line.print({ json: value, screen: receiversScreen(value) });
    });
  addAdd(notify, line);
  notify
    .command("remove <name>")
    .description("Remove a receiver")
    .action(async (name: string) => {
      const answer = await line.change(async (server) =>
        receiverListSchema.parse(await deleteJson(`${receivers}/${encodeURIComponent(name)}`, server)),
      );
      line.print({ json: answer, screen: `Removed receiver ${name}.` });
    });
  notify
    .command("test [name]")
    .description("Send a test notification to one or all receivers")
    .option("--user <name>", "User that an owner receiver notifies (default for email: the sender's address)")
    .action(async (name: string | undefined, { user }: { readonly user?: string }) => {
      const query = user === undefined ? "" : `?user=${encodeURIComponent(user)}`;
      const { value, server } = await line.ask((each) => getAnswer(receivers, receiverListSchema, each));
      const names = name === undefined ? value.receivers.map((row) => row.name) : [name];
      if (names.length === 0) return line.print({ json: [], screen: receiversScreen(value) });
      const tests = await Promise.all(
        names.map((each) =>
          line.change(
            async (asked) =>
              receiverTestSchema.parse(
                await postJson(`${receivers}/${encodeURIComponent(each)}/test${query}`, asked, {}),
              ),
            // Each server that is asked sends a message.
            { server, timeoutMs: longestTestMs },
          ),
        ),
      );
      line.print({ json: tests, screen: tests.map(receiverTestText).join("\n") });
      if (tests.some(({ ok }) => !ok)) process.exitCode = exitCodes.failed;
    });
}

function addAdd(notify: Command, line: CommandLine): void {
  notify
    .command("add <type> <target>")
    .description(
      "Add a receiver. Types: slack, teams, discord, ntfy, email, pagerduty, webhook, alertmanager, heartbeat; for job owners: owner-email, owner-webhook",
    )
    .option("--name <name>", "Receiver name (default: the type)")
    .option("--replace", "Replace the receiver with this name, including all its options")
    .addOption(
      new Option("--severity <severity>", "Minimum alert severity")
        .choices(["warning", "critical"])
        .default("warning"),
    )
    .addOption(
      new Option("--remind <duration>", "Reminder interval, such as 4h, or never").argParser(readReminder),
    )
    .option("--quiet <hours>", "Quiet hours during which warnings are deferred, such as 22:00-07:00")
    .option("--time-zone <name>", "Time zone for quiet hours and timestamps, such as Europe/Berlin")
    .option(
      "--wait-for-automation",
      "Withhold alerts while an automatic repair or job restart is handling them",
    )
    .addOption(
      new Option("--deadline <duration>", "Longest time to wait for automation (default: 60m)").argParser(
        readDuration("deadline"),
      ),
    )
    .option("--beside-alertmanager", "Also send to this receiver while an Alertmanager accepts alerts")
    .addHelpText(
      "after",
      examples(
        "ringrift notify add slack https://hooks.slack.com/services/T0000/B0000/SECRET",
        "ringrift notify add pagerduty 0123456789abcdef0123456789abcdef --severity critical --wait-for-automation",
        'ringrift notify add email "smtp://user:password@mail.example.org:587?from=ringrift@example.org&to=ops@example.org" --quiet 22:00-07:00',
        "ringrift notify add alertmanager http://alertmanager:9093",
        "ringrift notify add heartbeat https://hc-ping.com/SECRET",
        'ringrift notify add owner-email "smtp://mail.example.org?from=ringrift@example.org&to={user}@example.org"',
      ),
    )
    .action(async (type: string, target: string, { remind, deadline, ...settings }: Options) => {
      const body = {
        type: type.toLowerCase(),
        target,
        ...settings,
        ...(deadline !== undefined && { deadlineSeconds: deadline }),
        ...(remind === undefined ? {} : { remindSeconds: remind === "never" ? null : remind }),
      };
      const answer = await line.change(async (server) =>
        receiverListSchema.parse(await postJson(receivers, server, body)),
      );
      const warning = body.type === "email" && target.includes("{user}") ? `\n${templateWarning}` : "";
      line.print({ json: answer, screen: newReceiverText(answer) + warning });
    });
}

/** Commander would replace null with an empty string. */
function readReminder(text: string): number | "never" {
  if (text.toLowerCase() === "never") return "never";
  const seconds = readDuration("remind")(text);
  if (seconds < 300) throw badValue("remind", text, "a duration of at least 5m");
  return seconds;
}
