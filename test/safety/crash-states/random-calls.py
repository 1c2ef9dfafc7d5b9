"""Makes seeded random system calls, for each seed in the directory ROOT/SEED: random-calls.py ROOT SEEDS

Python has the calls that Node lacks. Several threads run at once, so that strace cuts lines in two.
"""
import ctypes
import mmap
import os
import random
import sys
from concurrent.futures import ThreadPoolExecutor

NAMES = [b'a', b'b', b'with space', b'"quoted", <and> [more', 'schlüssel'.encode(), b'\xff\xfe\n', b'x (deleted)']
FOLDERS = [b'sub', b'sub/deep', b'o\'ther \xe9']
FLAGS = [0, 0, os.O_APPEND, os.O_TRUNC, os.O_DSYNC, os.O_EXCL]
LIBC = ctypes.CDLL(None)
AT_FDCWD, AT_SYMLINK_FOLLOW = -100, 0x400
KEEP_SIZE, PUNCH_HOLE, ZERO_RANGE = 1, 2, 16


def play(seed):
    draw = random.Random(seed)
    root = os.fsencode(os.path.join(sys.argv[1], str(seed)))
    os.mkdir(root)
    top = os.open(root, os.O_RDONLY)
    files = []

    def relative():
        return os.path.join(draw.choice([b'', b'', b''] + FOLDERS), draw.choice(NAMES))

    def path():
        return os.path.join(root, relative())

    def folder():
        return os.path.join(root, draw.choice(FOLDERS))

    def data():
        return draw.randbytes(draw.choice([0, 1, 7, 100, 5000]))

    def file():
        return draw.choice(files)

    def offset():
        return draw.randrange(draw.choice([300, 300, 20000]))

    def sync_folder():
        descriptor = os.open(draw.choice([root, folder()]), os.O_RDONLY)
        os.fsync(descriptor)
        os.close(descriptor)

    def copy(call):
        source, target = file(), file()
        if not os.path.sameopenfile(source, target):
            call(source, target)

    def name_temporary_file():
        files.append(os.open(root, os.O_RDWR | os.O_TMPFILE))
        os.write(files[-1], data())
        LIBC.linkat(AT_FDCWD, b'/proc/self/fd/%d' % files[-1], AT_FDCWD, path(), AT_SYMLINK_FOLLOW)

    def allocate():
        mode = draw.choice([KEEP_SIZE, KEEP_SIZE | PUNCH_HOLE, ZERO_RANGE, KEEP_SIZE | ZERO_RANGE])
        LIBC.fallocate(file(), mode, ctypes.c_long(offset()), ctypes.c_long(1 + offset()))

    def msync():
        with mmap.mmap(file(), 0) as mapped:
            mapped.flush(0, draw.randint(1, len(mapped)))

    calls = 3 * [
        lambda: files.append(os.open(path(), os.O_RDWR | os.O_CREAT | draw.choice(FLAGS))),
        lambda: os.write(file(), data()),
        lambda: os.rename(path(), path()),
    ] + [
        lambda: files.append(os.open(relative(), os.O_RDWR | os.O_CREAT, dir_fd=top)),
        lambda: files.append(os.dup(file())),
        lambda: os.close(files.pop(draw.randrange(len(files) or 1))),
        lambda: os.set_blocking(file(), True),
        lambda: os.writev(file(), [data(), data()]),
        lambda: os.pwrite(file(), data(), offset()),
        lambda: os.pwritev(file(), [data(), data()], offset(), draw.choice([0, os.RWF_DSYNC])),
        lambda: os.read(file(), offset()),
        lambda: os.lseek(file(), offset(), draw.choice([os.SEEK_SET, os.SEEK_END])),
        lambda: os.ftruncate(file(), offset()),
        lambda: os.truncate(path(), offset()),
        lambda: os.posix_fallocate(file(), offset(), 1 + offset()),
        lambda: copy(lambda source, target: os.copy_file_range(source, target, 200, draw.choice([None, 3]))),
        lambda: copy(lambda source, target: os.sendfile(target, source, draw.choice([None, 3]), 200)),
        lambda: os.rename(relative(), relative(), src_dir_fd=top, dst_dir_fd=top),
        lambda: os.rename(folder(), folder()),
        lambda: os.link(path(), path()),
        lambda: os.unlink(path()),
        lambda: os.mkdir(folder()),
        lambda: os.mkdir(folder()),
        lambda: os.rmdir(folder()),
        lambda: os.fsync(file()),
        lambda: os.fdatasync(file()),
        sync_folder,
        name_temporary_file,
        allocate,
        msync,
    ]
    for _ in range(draw.randrange(250)):
        try:
            draw.choice(calls)()
        except (OSError, IndexError, ValueError):
            pass  # A call that fails must not change the model either.
    for descriptor in files + [top]:
        os.close(descriptor)


with ThreadPoolExecutor(4) as threads:
    list(threads.map(play, range(int(sys.argv[2]))))
