dcgm: { enabled: false }
nccl: { enabled: false }
tests:
  - { name: boot-id, command: [cat, /proc/sys/kernel/random/boot_id] }
