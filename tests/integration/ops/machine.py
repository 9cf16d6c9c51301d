"""Boots this machine's own Debian once more: systemd runs as PID 1 in namespaces of its own, over a
temporary copy of / with the files that `meson install` installs. It starts no service that is
enabled on this machine, and nothing in it reaches this machine."""

import ctypes
import os
import shutil
import signal
import subprocess
import unittest

from harness import BUILD, TOP, scratch_dir, wait_until

SYSTEMD = "/lib/systemd/systemd"
PR_SET_PDEATHSIG = 1

# Run in new namespaces: $1 is the scratch folder, and $2 the target. Unless $1/root is there already, the root is this
# machine's own, with the installed files of $1/stage. Its changes outlast this boot if there is a folder $1/memory.
BOOT = r"""
set -e
cd "$1"
mount --make-rprivate /
if [ ! -d root/usr ]; then
	mkdir -p room root
	if [ -d memory ]; then mount --bind memory/ room; else mount -t tmpfs -o mode=755 tmpfs room; fi
	[ -d room/work ] || { mkdir room/work && cp -a stage room/upper; }
	mount -t overlay -o "lowerdir=/,upperdir=room/upper,workdir=room/work" overlay root
fi
cd root
mount -t proc proc proc
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net # this machine has a network of its own
mount -o remount,bind,ro proc/sys # the kernel's settings are everybody's
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs dev
mount -t tmpfs -o mode=755 tmpfs run
mkdir dev/shm dev/pts
mount -t tmpfs -o mode=1777 tmpfs dev/shm
mount -t devpts -o newinstance,ptmxmode=0666 devpts dev/pts
for node in 'null 1 3' 'zero 1 5' 'full 1 7' 'random 1 8' 'urandom 1 9' 'tty 5 0'; do
	mknod -m 666 "dev/${node%% *}" c ${node#* }
done
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
mkdir run/old
pivot_root . run/old
umount -l /run/old
mount --make-rshared / # as systemd expects it, to hand credentials over
exec env -i container=test PATH=/usr/sbin:/usr/bin:/sbin:/bin \
	/lib/systemd/systemd --log-target=journal --unit="$2"
"""


def own_cgroup(name):
    """Path for a new cgroup below ours in the unified hierarchy; None if that is not mounted."""
    with open("/proc/self/mounts", encoding="utf-8") as f:
        mounts = [line.split()[1] for line in f if line.split()[2] == "cgroup2"]
    with open("/proc/self/cgroup", encoding="utf-8") as f:
        own = [line.strip()[3:] for line in f if line.startswith("0::")]
    return f"{mounts[0]}{own[0].rstrip('/')}/{name}" if mounts and own else None


class Machine:
    """The booted system. The constructor raises SkipTest where none can be booted."""

    target = "basic.target"

    def __init__(self, case, can_reboot=False):
        """The machine runs until the end of `case`, which is a test or a class of tests."""
        add_cleanup = case.addClassCleanup if isinstance(case, type) else case.addCleanup
        if os.geteuid() != 0:
            raise unittest.SkipTest("booting systemd takes root")
        if not os.path.exists(SYSTEMD):
            raise unittest.SkipTest("systemd is not installed")
        self.dir = scratch_dir(on_disk=True)
        add_cleanup(shutil.rmtree, self.dir, ignore_errors=True)
        self.stage()
        if can_reboot:
            os.symlink(scratch_dir(), f"{self.dir}/memory")
            add_cleanup(shutil.rmtree, os.readlink(f"{self.dir}/memory"), ignore_errors=True)
        self.cgroup = own_cgroup(os.path.basename(self.dir).replace(".", "-"))
        if self.cgroup is None:
            raise unittest.SkipTest("no unified control groups are mounted here")
        try:
            os.mkdir(self.cgroup)
        except OSError as error:
            raise unittest.SkipTest(f"no cgroup of our own here: {error}") from error
        add_cleanup(self.remove_cgroup)
        self.log = os.path.join(self.dir, "log")
        self.boot()
        add_cleanup(self.end)
        self.wait_up()

    def boot(self):
        """Start systemd, and return at once."""
        self.pid = None
        with open(self.log, "wb") as log:
            self.outer = subprocess.Popen(
                ["unshare", "--mount", "--pid", "--fork", "--kill-child", "--cgroup", "--uts",
                 "--ipc", "--net", "bash", "-c", BOOT, "boot", self.dir, self.target],
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, preexec_fn=self.enter_cgroup)

    def reboot(self):
        """Cut the power, and boot into the enabled services."""
        self.end()
        self.remove_cgroup()
        os.mkdir(self.cgroup)
        self.target = "multi-user.target"
        self.boot()
        self.wait_up()

    def wait_up(self):
        """Wait until systemd has reached its target."""
        wait_until(lambda: self.outer.poll() is not None or self.is_up(), 60, "systemd is up")
        if self.outer.poll() is not None:
            with open(self.log, encoding="utf-8", errors="replace") as log:
                raise unittest.SkipTest(f"systemd cannot be booted here: {log.read()[-200:].strip()}")

    def stage(self):
        """Make the folder that is laid over /: it has the installed files, and hides the units that
        are enabled on this machine."""
        stage = os.path.join(self.dir, "stage")
        subprocess.run(["/usr/bin/meson", "install", "-C", BUILD, "--no-rebuild", "--quiet",
                        "--destdir", stage], check=True, timeout=120, stdout=subprocess.DEVNULL)
        for name in ("postgres.sh", "system/systemd/after-install"):
            shutil.copy(os.path.join(TOP, "deploy", name), f"{stage}/usr/")
        os.makedirs(f"{stage}/etc/systemd/system")
        os.setxattr(f"{stage}/etc/systemd/system", "trusted.overlay.opaque", b"y")
        # A boot would empty /tmp, and the checkout may lie there.
        os.symlink("/dev/null", f"{stage}/etc/systemd/system/tmp.mount")
        os.makedirs(f"{stage}/etc/tmpfiles.d", exist_ok=True)
        for name in ("fstab", "machine-id", "tmpfiles.d/tmp.conf"):
            with open(f"{stage}/etc/{name}", "w", encoding="ascii"):
                pass

    def enter_cgroup(self):
        """Runs in the new process. It enters the cgroup, and the kernel kills it when ours ends."""
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)
        with open(f"{self.cgroup}/cgroup.procs", "w", encoding="ascii") as f:
            f.write(str(os.getpid()))

    def remove_cgroup(self):
        """Remove the cgroup, which is possible once all its processes are gone."""
        def is_gone():
            for folder, _, _ in os.walk(self.cgroup, topdown=False):
                try:
                    os.rmdir(folder)
                except OSError:
                    return False
            return True
        wait_until(is_gone, 30, "the cgroup is empty")

    def is_up(self):
        """Whether systemd has reached its target."""
        if self.pid is None:
            with open(f"/proc/{self.outer.pid}/task/{self.outer.pid}/children",
                      encoding="ascii") as f:
                children = f.read().split()
            if not children:
                return False
            with open(f"/proc/{children[0]}/comm", encoding="ascii") as f:
                if f.read().strip() != "systemd":
                    return False
            self.pid = children[0]
        return self.run(f"systemctl is-active -q {self.target}", check=False)[0] == 0

    def command(self):
        """The words that, in front of a command line, run it inside the booted system."""
        return ["nsenter", "-t", self.pid, "-m", "-p", "-u", "-i", "-n", "-C", "-r", "-w", "env", "-i",
                "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME=/root",
                "LC_ALL=C.UTF-8"]

    def run(self, command, check=True, timeout=120):
        """Run a command line in the system's bash; returns (status, output and errors)."""
        done = subprocess.run(
            [*self.command(), "bash", "-c", command],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            timeout=timeout, check=False)
        if check and done.returncode != 0:
            raise AssertionError(f"status {done.returncode} of {command}:\n{done.stdout}\n" +
                                 self.run("journalctl -q -o cat -n 40", check=False)[1])
        return done.returncode, done.stdout

    def end(self):
        """Kill the first process; all others in its namespace end with it."""
        self.outer.kill()
        self.outer.wait()
