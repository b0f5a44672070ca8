import { advise } from "@ringrift/protocol/internal";
import { day, type FaultRule, minute } from "../fault-rule.ts";

/** The kernel itself: its bugs, what is stuck in it, its interrupts and its clock. */
export const kernelErrorRules: readonly FaultRule[] = [
  {
    name: "hung_task",
    kind: "process_stuck",
    part: "process",
    summary: "Process % is blocked in the kernel (hung task)",
    shapes: [/^INFO: task (.{1,32}?):\d+ blocked(?: in I\/O wait)? for more than \d+ seconds/],
    windowSeconds: 15 * minute,
  },
  {
    name: "cpu_stall",
    kind: "kernel_fault",
    summary: "CPU lockup or stall detected (%)",
    shapes: [
      /^(?:(?:NMI )?watchdog: )?BUG: soft lockup - (CPU#\d+) stuck/,
      /^(?:rcu: )?INFO: (rcu(?!_tasks)\w*) (?:self-)?detected (?:expedited )?stalls?(?!.*\} \d{1,3} jiffies)/,
      /^(?:Kernel panic - not syncing: |NMI |watchdog: |CPU\d+: )*Watchdog detected hard LOCKUP on (cpu \d+)/,
    ],
    windowSeconds: 15 * minute,
  },
  {
    name: "work_stall",
    kind: "kernel_fault",
    summary: "A kernel workqueue has been stalled for at least 30 s",
    shapes: [/^BUG: workqueue lockup - pool/],
    severity: "warning",
    remedy: [
      advise.task("Check for a real-time process or driver monopolizing the CPU (top)."),
      advise.note("If this persists, drain the node and reboot it."),
    ],
    windowSeconds: 5 * minute,
  },
  {
    name: "device_held",
    kind: "kernel_fault",
    summary: "The kernel cannot unregister network device %, so containers may hang",
    shapes: [/^unregister_netdevice: waiting for (\S+) to become free/],
    severity: "warning",
    remedy: [
      advise.note("If this persists, drain the node and reboot it. A kernel upgrade may fix the bug."),
    ],
    // The kernel says it every 10 seconds for as long as it lasts.
    windowSeconds: 2 * minute,
    needed: 3,
  },
  {
    name: "kernel_bug",
    kind: "kernel_fault",
    summary: "Internal kernel error: %",
    shapes: [
      /^(BUG: (?:kernel NULL pointer dereference|unable to handle(?: kernel NULL pointer| kernel paging request| page fault)?|Bad page|scheduling while atomic|\w* ?stack guard page))/,
      /^(Unable to handle kernel (?:NULL pointer|paging request|access|(?:write|execute|read)))/,
      /^(kernel BUG at \S+)/i,
      /^(Internal error|Oops): /,
      /^(general protection fault|(?:divide error|invalid opcode|stack segment)(?=: \d+ \[#))/,
      /^(list_(?:add|del) corruption)/,
      /^L(?:ustre|Net)Error: \S+ (LBUG)/,
      /^(Kernel panic) - not syncing/,
    ],
    // A kernel that cannot go on after it has a line of its own.
    words: (_, message) => (message.startsWith("list_") ? { severity: "warning" } : {}),
    windowSeconds: 7 * day,
  },
  {
    name: "interrupt_off",
    kind: "interrupts_lost",
    summary: "The kernel disabled IRQ %; the device may be slow or stalled",
    shapes: [/^irq (\d+): nobody cared/],
    windowSeconds: day,
  },
  {
    name: "slow_clock",
    kind: "clock_source_slow",
    summary: "The TSC is unstable; the kernel switched to the slower % clock source",
    shapes: [
      /^(?:clocksource: )?Switch(?:ed|ing) to clocksource (hpet|acpi_pm|\w*-?jiffies) \(after an unstable TSC\)/,
    ],
    // Only a reboot, or a line about another clock, ends it.
    windowSeconds: 365 * day,
  },
];
