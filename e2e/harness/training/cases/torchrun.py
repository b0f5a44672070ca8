"""torchrun starts three ranks again after one was killed. Then the data of rank 2 hang."""

import ringrift
from common import *

if "RANK" not in os.environ:
    from torch.distributed.run import main

    sys.exit(main(["--standalone", "--nproc-per-node=3", "--max-restarts=1", __file__]))

round = os.environ["TORCHELASTIC_RESTART_COUNT"]
dist.init_process_group("gloo", init_method=f"file://{os.getcwd()}/{round}", rank=int(os.environ["RANK"]), world_size=3)


def batches():
    for step in range(10**6):
        if step == 200 and round == "0" and dist.get_rank() == 0:
            os.kill(os.getpid(), 9)
        if step == 100 and round == "1" and dist.get_rank() == 2:
            time.sleep(3600)
        yield step


for batch in ringrift.watch(batches()):
    time.sleep(0.05)
    sync()
