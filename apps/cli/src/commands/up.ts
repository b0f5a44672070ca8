import { listOption } from "@ringrift/program/internal";
import { type Command, Option } from "commander";
import { importBeside } from "../beside.ts";
import { examples } from "../command-line.ts";

type Verbs = Readonly<Record<"up" | "down", (options: object) => Promise<void>>>;

const add = (value: string, others: readonly string[] = []): readonly string[] => [...others, value];

export function addUp(program: Command): void {
  const up = hostVerb(program, "up")
    .summary("Install or upgrade the services on this host")
    .description(
      "Install or upgrade this host as a server with a local agent, or as a cluster node with --join",
    )
    .option("--join <server>", "Server to join: host, host:port or URL (default port: 8790)")
    .option("--token <token>", "Join token printed by `ringrift up` on a server (- reads from stdin)")
    .option("--ca-hash <hash>", "CA pin from the join command of a server in secure mode")
    .addOption(
      new Option(
        "--address <address>",
        "Address advertised to other hosts (default: a private address)",
      ).conflicts("join"),
    )
    .addOption(
      listOption("--set <key=value>", "Write a setting to the configuration file (repeatable)").argParser(
        add,
      ),
    )
    .addOption(
      listOption(
        "--archive <file>",
        "Additional release archive to serve to joining hosts (repeatable)",
      ).argParser(add),
    )
    .addOption(
      listOption(
        "--etcd <urls>",
        "Use etcd for leader election and replicated state (comma-separated endpoints)",
      ).conflicts("join"),
    )
    .option("--etcd-ca-file <file>", "CA certificate for verifying etcd (PEM)")
    .option("--etcd-cert-file <file>", "etcd client certificate (PEM)")
    .option("--etcd-key-file <file>", "etcd client private key (PEM)")
    .option("--etcd-username <name>", "etcd username")
    .option("--etcd-password-file <file>", "File containing the etcd password")
    .addOption(noEtcdOption())
    .option("--foreground", "Run in the foreground; requires neither systemd nor root")
    .option("--quiet", "Print only changes, without status or join token")
    // For install.sh, whose copy of the program must not run for long.
    .addOption(new Option("--no-run").hideHelp())
    .addHelpText(
      "after",
      `\nRerun to issue a new join token or to apply an upgrade or configuration change.\nOnly affected services are restarted. --json prints the changes and the token.\nThe etcd options are saved, and their files are copied to /etc/ringrift.\nSecure mode stays on until --no-secure. See \`ringrift manual tls\`.\n${examples(
        "sudo ringrift up",
        "sudo ringrift up --secure",
        "sudo ringrift up --join 10.0.0.1 --token TOKEN",
        "sudo ringrift up --join 10.0.0.1 --token TOKEN --set expectedGpus=8 --set labels=rack=r12",
        "sudo ringrift up --etcd http://10.0.1.1:2379,http://10.0.1.2:2379,http://10.0.1.3:2379",
      )}`,
    );
  for (const option of secureOptions()) up.addOption(option);
}

function secureOptions(): readonly Option[] {
  const certificates = [
    new Option("--create-ca", "Generate the CA on the first of several servers").conflicts("tlsCaFile"),
    new Option("--tls-ca-file <file>", "Your own CA certificate (PEM); implies --secure"),
    new Option(
      "--tls-ca-key-file <file>",
      "Private key of that CA, for issuing server certificates",
    ).conflicts(["tlsCertFile", "tlsKeyFile"]),
    new Option("--tls-cert-file <file>", "Your own server certificate (PEM); reloaded on change"),
    new Option("--tls-key-file <file>", "Private key of that certificate"),
  ];
  const noSecure = new Option("--no-secure", "Disable secure mode on this host");
  // As a negation, it would silently override --secure.
  noSecure.negate = false;
  return [
    new Option("--secure", "Enable TLS and require a token for reading"),
    ...certificates.map((option) => option.conflicts(["join", "noSecure"])),
    noSecure.conflicts(["secure", "join"]),
    new Option("--yes", "Skip the confirmation before disconnecting nodes or clients"),
  ];
}

function noEtcdOption(): Option {
  const option = new Option("--no-etcd", "Migrate from etcd back to the built-in election");
  // As a negation, it would silently override --etcd.
  option.negate = false;
  return option.conflicts("etcd");
}

export function addDown(program: Command): void {
  hostVerb(program, "down")
    .description("Stop and remove the services on this host")
    .option("--data", "Also remove the configuration, keys, history, service user and binaries")
    .addHelpText("after", examples("sudo ringrift down", "sudo ringrift down --data"));
}

/** A verb that changes this host. It asks no server that the common options could name. */
function hostVerb(program: Command, verb: keyof Verbs): Command {
  return program
    .command(verb)
    .configureHelp({ showGlobalOptions: false })
    .option("--dry-run", "Print planned changes without applying them")
    .action(async (options: object) => {
      const { json } = program.opts();
      await (await importBeside<Verbs>("./up.js"))[verb]({ ...options, json });
    });
}
