import { advise, type Remedy } from "@ringrift/protocol/internal";
import { day, type FaultRule, hour, minute, type Wording } from "../fault-rule.ts";

/** Old drivers leave out the address. The ports of a card share it up to the point. */
const mlx5 = "^mlx5_(?:core ([0-9a-f:]+)\\.\\d|\\w+):.*";
const drivers = "(?:mlx[45]_core|bnxt_en|i40e|ice|idpf|ixgbe|igb|ena|efa|gvnic|mana|hfi1)";
const card = `^${drivers} ([0-9a-f:]+)\\.\\d(?: [^:]+)?: .*`;
/** `DRIVER ADDRESS PORT: `, or as much of it as the driver writes. */
const port = "^(?:\\S+ ){0,2}?([\\w.:-]+?):? ";

const moveCard = [
  advise.service("Move the card to a higher-power slot, or connect its auxiliary power cable."),
];
const restartCard = [
  advise.drain(),
  advise.service("Power-cycle the node."),
  advise.note("If the fault recurs, update the NIC firmware or replace the card."),
];

export const slotPower: Remedy = [
  advise.note("No action required while the NIC's ports are up. Healthy hosts also log this message."),
];

const firmwareError = "NIC % reported a firmware error";

const stoppedByHeat: Wording = {
  summary: "NIC % shut down after overheating",
  severity: "critical",
  remedy: [advise.drain(), advise.service("Check fans and airflow, then power-cycle the node.")],
};

/** Network cards, their ports and bonds. */
export const networkCardRules: readonly FaultRule[] = [
  {
    name: "card_power",
    kind: "hardware_error",
    part: "pci",
    summary: "NIC % reported insufficient power from its PCIe slot",
    shapes: [new RegExp(`${mlx5}Detected insufficient power on the PCIe slot`)],
    // A card that disables its ports for lack of power also logs a line of `card_cable`.
    severity: "info",
    remedy: slotPower,
    windowSeconds: 7 * day,
  },
  {
    name: "card_heat",
    kind: "hardware_error",
    part: "pci",
    summary: "NIC % or its transceiver is overheating",
    shapes: [
      new RegExp(
        `${mlx5}(?:High temperature on sensors|Cable error, High Temperature|(?:issue observed,|synd 0x\\w+:) High temp)`,
      ),
      new RegExp(`${card}because it (?:has )?over ?heated`),
      new RegExp(`${card}Chip temperature has gone above`),
      new RegExp(`${card}Critical temperature reached`),
    ],
    words: (_, message) => (/issue observed|synd 0x|freeze mode/.test(message) ? stoppedByHeat : {}),
    severity: "warning",
    remedy: [advise.task("Check fans, airflow and inlet temperature.")],
    windowSeconds: 10 * minute,
  },
  {
    name: "card_cable",
    kind: "hardware_error",
    part: "pci",
    summary: "NIC % has a faulty or unsupported cable or transceiver",
    shapes: [
      new RegExp(`${mlx5}Port module event\\[error\\]: module \\d+, Cable error`),
      new RegExp(`${card}because an unsupported (?:SFP|module)`),
    ],
    words: (_, message) =>
      message.includes("powered down")
        ? { summary: "NIC % disabled its ports because of insufficient power", remedy: moveCard }
        : {},
    severity: "warning",
    remedy: [advise.task("Reseat the cable."), advise.note("If that does not help, replace it.")],
    windowSeconds: day,
  },
  {
    name: "card_failed",
    kind: "hardware_error",
    part: "pci",
    summary: "NIC % failed",
    shapes: [
      new RegExp(`${mlx5}Health issue observed, .*severity\\([0-2]\\)`),
      new RegExp(`${mlx5}synd 0x\\w+: unrecoverable hardware error(?!.*only a warning)`),
      new RegExp(
        `${mlx5}(?:device's health compromised|Fatal error \\d+ detected|PCI slot is unavailable|Will cause a leak of a command resource|health recovery (?:failed|flow aborted)|Firmware over \\d+ MS in)`,
      ),
      /^mlx4_core ([0-9a-f:]+)\.\d: Internal error detected/,
      new RegExp(`${card}Firmware recovery mode detected`),
      new RegExp(`${card}tx_timeout recovery unsuccessful`),
      new RegExp(`${card}Reset (?:attempt )?failed[.!] `),
      new RegExp(`${card}FW STALL Detected`),
      new RegExp(`${card}Firmware not responding, status`),
      new RegExp(`${card}HWC: Request timed out`),
      new RegExp(`${card}Aborted freeze recovery`),
      // The network cards of AWS.
      /^(?:efa ([0-9a-f:]+)\.\d(?: \S+)?|infiniband (?!mlx)(\S+)): (?:Wait for completion \(polling\) timeout|The device didn't send any completion|Admin queue is closed|Reset indication didn't)/,
    ],
    // Any other card may be one that no job uses, or its driver resets it.
    words: (_, message) =>
      /^(?:mlx5|efa|infiniband|hfi1)|FW STALL/.test(message) ? {} : { severity: "warning" },
    remedy: restartCard,
    windowSeconds: day,
  },
  {
    // A card that has stopped also has a line of the rule above. From severity 4 on the firmware only warns.
    name: "card_failed",
    kind: "hardware_error",
    part: "pci",
    summary: firmwareError,
    shapes: [
      new RegExp(`${mlx5}Health issue observed, .*severity\\(3\\)`),
      new RegExp(`${mlx5}synd 0x\\w+: firmware internal error(?!.*only a warning)`),
    ],
    words: () => ({ summary: firmwareError }),
    severity: "warning",
    remedy: [
      advise.task("Check that the ports are active (ibstat)."),
      advise.note("If the fault recurs, update the NIC firmware."),
    ],
    windowSeconds: hour,
  },
  {
    name: "card_driver",
    kind: "hardware_error",
    part: "pci",
    summary: "The driver failed to initialize NIC %",
    shapes: [
      new RegExp(`^${drivers}: probe of ([0-9a-f:]+)\\.\\d failed with error`),
      new RegExp(`${card}probe with driver \\w+ failed with error`),
    ],
    severity: "warning",
    remedy: [
      advise.task(
        "See the preceding dmesg lines for the cause. Check that the NIC firmware is compatible with the driver.",
      ),
    ],
    windowSeconds: day,
  },
  {
    name: "port_hung",
    kind: "port_hung",
    part: "port",
    summary: "Port % hit a transmit timeout and is being reset",
    shapes: [
      /^NETDEV WATCHDOG: (\S+?):? .*transmit (?:queue \d+ )?timed out/,
      new RegExp(`${port}NETDEV WATCHDOG: CPU`),
      new RegExp(`${port}TX timeout (?:detected|on queue)`),
      new RegExp(`${port}Detected (?:Tx|Hardware) Unit Hang`),
      new RegExp(`${port}Detected Tx timeout`),
      new RegExp(`${port}tx_timeout(?::| recovery level)`),
      new RegExp(`${port}tx hang \\d+ detected`),
      new RegExp(`${port}Timeout on tx queue`),
      new RegExp(`${port}transmit time(?:out: latency|d out, resetting)`),
      new RegExp(`${port}Keep alive watchdog timeout`),
      new RegExp(`${port}Potential MSIX issue on`),
      new RegExp(`${port}(?:The number of )?lost tx completions (?:is|are) above`, "i"),
    ],
    windowSeconds: hour,
  },
  {
    name: "bond_down",
    kind: "port_down",
    part: "port",
    summary: "Bond % has no active links",
    shapes: [/^(?:bonding: )?(\S+): now running without any active interface/],
    severity: "warning",
    remedy: [
      advise.task(
        "Find the member ports in /proc/net/bonding. Check their cables and the switch's LACP configuration.",
      ),
    ],
    windowSeconds: hour,
  },
  {
    name: "link_down",
    kind: "port_flapping",
    part: "port",
    summary: "The link on % is flapping",
    shapes: [
      // Each pod that gets a part of a card calls it net1, and starts it anew.
      /^(?:\S+ ){0,2}?(?!SATA|net\d)([a-z][\w.-]{0,14})(?: \([^)]*\))?(?:: (?:\w+: \w+ )?(?:NIC )?| NIC )Link (?:is )?Down(?!.*as before)/i,
    ],
    windowSeconds: 10 * minute,
    needed: 3,
  },
  {
    // Counted by itself, since the driver of the port has a line about the same event.
    name: "bond_link_down",
    kind: "port_flapping",
    part: "port",
    summary: "The link on % is flapping",
    shapes: [
      /^(?:bonding: )?\S+: (?:\(slave (\S+)\): )?link status definitely down(?: for interface ([^\s,]+))?/,
    ],
    windowSeconds: 10 * minute,
    needed: 3,
  },
];
