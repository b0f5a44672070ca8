"""Types a loop into a real notebook, and interrupts it."""

import time

from jupyter_client.manager import start_new_kernel

manager, client = start_new_kernel(cwd="/")
client.execute("import ringrift, time\nbatches = iter(ringrift.watch(range(10**6)))\nfor _ in batches: time.sleep(0.05)")
time.sleep(20)
manager.interrupt_kernel()
time.sleep(3600)
