"""The packages under test, and bare systems that can install them without a network. Each is made when a test first
needs it, in the folder that `run --dir` names."""

import hashlib
import os
import pathlib
import re
import shutil
import subprocess

from harness import TOP

DIR = None
OTHERS = "caddy curl iproute2 openssh-server pebble"  # that tests install


def run(*argv, **options):
    """Run a program; returns its output and errors, which are also the message if it fails."""
    done = subprocess.run([*map(str, argv)], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, check=False, **options)
    assert done.returncode == 0, f"status {done.returncode} of {argv}:\n{done.stdout[-6000:]}"
    return done.stdout


def open_folder(path, keeps_packages):
    """Use this folder. The packages of another commit are removed, unless `keeps_packages`."""
    global DIR
    DIR = pathlib.Path(path).resolve()
    DIR.mkdir(parents=True, exist_ok=True)
    head, note = run("git", "rev-parse", "HEAD", cwd=TOP), DIR / "commit"
    if not keeps_packages and not (note.exists() and note.read_text() == head):
        shutil.rmtree(DIR / "repository", ignore_errors=True)
        note.write_text(head)


def package(repository, *options, top=TOP):
    """Run deploy/package of the checkout `top`, with the tests' key and cache unless the options name others."""
    return run(f"{top}/deploy/package", "--gnupg", DIR / "gnupg", "--cache", DIR / "cache", *options, repository)


def debs(suite, arch="amd64"):
    """The six packages' files in DIR/repository."""
    pool = DIR / "repository/pool" / suite
    if not any(pool.glob(f"*_{arch}.deb")):
        package(DIR / "repository", "--suite", suite, "--arch", arch)
    return sorted([*pool.glob(f"*_{arch}.deb"), *pool.glob("*_all.deb")])


def chroot(suite, *arguments):
    """Run tests/chroot, with DIR as /media."""
    return run(f"{TOP}/tests/chroot", "--suite", suite, "--cache", DIR / "cache", "--mount", DIR, *arguments)


def bare_root(suite, arch="amd64"):
    """The folder of a bare Debian with systemd. Its only source of packages is /srv/debian, which has what our
    packages for `arch` depend on or recommend. For arm64 it has QEMU installed."""
    files = [deb for deb in debs(suite, arch) if arch == "amd64" or not deb.name.startswith(("tributary-hq",
                                                                                             "tributary-crm"))]
    needs = "".join(run("dpkg-deb", "--field", deb, "Depends", "Recommends") for deb in files) + OTHERS
    return offline_root(f"{suite}-{arch}", needs,
                        f"install {OTHERS} " + " ".join(f"/media/{deb.relative_to(DIR)}" for deb in files))


def checkout_root(suite):
    """The same for `deploy/package --install`. /srv/debian has what that needs, and the console's libraries are in its
    cache."""
    control = pathlib.Path(TOP, "debian/control").read_text()
    needs = re.findall(r"[\s,]([a-z][\w.+-]+)", "".join(re.findall(r"^(?:Depends|Recommends):(.*?)^(?=\S)", control,
                                                                  re.M | re.S)))
    names = " ".join(sorted({name for name in needs if not name.startswith("tributary-")}))
    root = offline_root(f"{suite}-amd64", control, f"install {names}",
                        "--no-install-recommends install apt-utils gnupg nodejs npm",
                        "--no-install-recommends build-dep -P nocheck ./")
    run(f"{TOP}/deploy/console.sh", DIR / f"console-{root.name}",
        env={**os.environ, "XDG_CACHE_HOME": f"{root}/root/.cache/tributary/package/npm"})
    return root


def offline_root(name, needs, *downloads):
    """`name` is SUITE-ARCH, and `downloads` are arguments of apt-get. Other `needs` give another folder."""
    root, (suite, arch) = DIR / f"{name}-{hashlib.sha256(needs.encode()).hexdigest()[:8]}", name.split("-")
    if not root.exists():
        new = root.with_suffix(".new")
        shutil.rmtree(new, ignore_errors=True)
        apt = "DEBIAN_FRONTEND=noninteractive apt-get -qq -o Dpkg::Options::=--force-unsafe-io"
        chroot(suite, "--dir", new, f"dpkg --add-architecture {arch} && {apt} update",
               f"{apt} --no-install-recommends install systemd systemd-sysv dbus {'qemu-user' * (arch != 'amd64')}",
               "mkdir -p /srv/debian/partial",
               *(f"{apt} -o Dir::Cache::archives=/srv/debian --download-only {words}" for words in downloads),
               "echo 'deb [trusted=yes] file:/srv/debian ./' >/etc/apt/sources.list && apt-get clean",
               "rm -rf /var/lib/apt/lists/* /root/tributary /srv/debian/tributary-* && : >/etc/machine-id")
        (new / "srv/debian/Packages").write_bytes(
            subprocess.check_output(["apt-ftparchive", "-q", "packages", "."], cwd=new / "srv/debian"))
        new.rename(root)
    return root
