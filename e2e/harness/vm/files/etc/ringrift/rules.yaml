faults:
  gpu_lost: { recovery: repair }
