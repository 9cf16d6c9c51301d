"""Does to files what a power cut does: of all that was written since the last fsync, only some
sectors remain. tests/chaos/disk.c records these writes."""

import os
import struct

SECTOR = 512
RECORD = struct.Struct("=5Q")  # struct record of disk.c


def read_records(path):
    """[(at, old size, new size, old bytes, new bytes)] of a file, oldest first."""
    with open(path, "rb") as f:
        data = f.read()
    records, at = [], 0
    while at + RECORD.size <= len(data):
        where, old_size, new_size, n_old, n_new = RECORD.unpack_from(data, at)
        at += RECORD.size
        if at + n_old + n_new > len(data):
            break  # killed while it wrote the record, so before the write itself
        records.append((where, old_size, new_size, data[at:at + n_old],
                        data[at + n_old:at + n_old + n_new]))
        at += n_old + n_new
    return records


def lose(fd, records, rng):
    """Undo all these writes, and then do a random part of them again."""
    for at, old_size, _, old, _ in reversed(records):
        os.pwrite(fd, old, at)
        os.ftruncate(fd, old_size)
    share = rng.choice((0, 0.5, 0.9, 1))
    for at, old_size, new_size, _, new in records:
        if new_size < old_size:  # the file was cut short, or was not
            if rng.random() < share:
                os.ftruncate(fd, new_size)
            continue
        while new:
            n = min(len(new), SECTOR - at % SECTOR)
            if rng.random() < share:
                os.pwrite(fd, new[:n], at)
            at, new = at + n, new[n:]


def cut(kept, data, rng):
    """Change the files in `data` as if their host had lost power. Returns how many writes were not
    fsynced."""
    paths = {os.stat(path).st_ino: path for folder, _, names in os.walk(data)
             for path in (os.path.join(folder, name) for name in names)}
    unsynced = 0
    for name in sorted(os.listdir(kept)):
        records = read_records(os.path.join(kept, name))
        if records and int(name) in paths:
            fd = os.open(paths[int(name)], os.O_RDWR)
            try:
                lose(fd, records, rng)
            finally:
                os.close(fd)
            unsynced += len(records)
        os.unlink(os.path.join(kept, name))
    return unsynced
