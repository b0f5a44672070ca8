/** The kernel's words that a fault of the host is over, each with the names of the rules that it ends. */
export const hostEndings: readonly (readonly [RegExp, ...(readonly string[])])[] = [
  // The disks check reports the errors of an ext4 that was mounted again without fsck.
  [
    /^(?:EXT4-fs|XFS) \(([^)]+)\): (?:mounted filesystem|Ending clean mount)(?!.*(?<!-)\bro\b)/,
    "read_only",
    "filesystem_error",
    "volume",
  ],
  [
    /^(?:EXT4-fs|XFS|F2FS-fs) \(([^)]+)\): (?:re-?mounted|mounted filesystem|Mounting)(?!.*\bro\b)/,
    "read_only",
    "volume",
  ],
  [/^(?:nfs|lockd): server (\S+) OK/, "network_mount"],
  [/^Lustre: ([^\s:]+?)(?:-(?:mdc|osc|lwp)-[^\s:]+)?: Connection restored to/, "network_mount"],
  [
    /^ceph: (?:\[[^\]]*\]: )?(mds\d+) (?:came back|reconnect success|recovery completed|caps renewed)/,
    "network_mount",
  ],
  [/^(libceph)\b.*: mon\d+ .*session established/, "network_mount"],
  [/^md: (md[\w-]*): recovery done/, "array_degraded"],
  [
    /^md\/raid\w*:(md[\w-]*): (?:raid level \d+ )?active with (\d+) out of \2\b/,
    "array_degraded",
    "array_failed",
  ],
  [/^(?:mce: )?CPU\d+: (?:Package|Core) temperature\/speed normal/, "overheating"],
  [/^mlx5_core ([0-9a-f:]+)\.\d: .*PCIe slot advertised sufficient power/, "card_power"],
  [/^mlx5_core ([0-9a-f:]+)\.\d: .*Cable (?:un)?plugged/, "card_cable", "card_heat"],
  [/^mlx5_core ([0-9a-f:]+)\.\d: .*health recovery succeeded/, "card_failed"],
  // The driver starts the card anew. Its other functions also start after the first one has failed.
  [/^mlx5_core ([0-9a-f:]+)\.0: firmware version: /, "card_driver", "card_failed", "pcie_lost"],
  [/^mlx5_core ([0-9a-f:]+)\.\d: firmware version: /, "card_driver"],
  [
    /^(?:bnxt_en|i40e|ice|ixgbe|ig[bc]) ([0-9a-f:]+)\.\d\b.* NIC Link is Up/i,
    "card_driver",
    "card_failed",
    "pcie_lost",
  ],
  [/^nvme nvme\d+: pci function (\S+)/, "pcie_lost"],
  [/^nvme (nvme\d+): Successfully reconnected/, "volume"],
  [/^device-mapper: thin: (\d+:\d+): switching pool to write mode/, "pool_full"],
  [
    /^(?:bonding: )?([^\s:]+): (?:\(slave \S+\): )?(?:(?:first )?active interface up|link status definitely up)/,
    "bond_down",
  ],
  // A node that sleeps takes its links down.
  [/^PM: suspend exit/, "link_down"],
  [/^(?:pcieport|pciehp) ([0-9a-f:]+\.\d)\S* (?:pciehp: )?Slot\([^)]*\): Link Up/i, "slot_down"],
  [/^\w+ (\S+): BAR .*\(the last that lacked addresses\)$/, "no_addresses"],
  [/^(?:clocksource: )?Switch(?:ed|ing) to clocksource (?!hpet|acpi_pm|\S*jiffies)/, "slow_clock"],
  // No training waits for sound, USB or the slow buses of the board.
  [
    /^Disabling IRQ #(\d+) \((?:(?:azx|i801|i2c|usb|idma64|serial|amd_gpio|intel_gpio|tis)_\w+(?: |(?=\))))+\)/,
    "interrupt_off",
  ],
];
