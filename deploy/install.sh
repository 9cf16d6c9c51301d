#!/bin/bash
# Install the Debian packages named in deploy/packages that this machine lacks.
#
#   deploy/install.sh [--check] [TIER|PACKAGE...]
#
#   chain      to build the programs, and to run the demo or a trial chain; the default
#   console    to fetch the console's libraries
#   failover   for deploy/chain up --ha
#   harness    the libraries of the integration tests and the benchmarks
#   fuzz       for tests/fuzz/run
#   test       all that tests/run needs
#   all        all that tests/run --ci and --all need
#   --check    only print the names of what is missing; status 1 if there is any
#
# If nothing is missing, it ends quickly and prints nothing. Otherwise it needs root or sudo, which may ask for a
# password at a terminal, once. It is no failure if an optional package cannot be installed.
set -u -o pipefail
shopt -s nullglob

deploy=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd) || exit 1
list=$deploy/packages
me=install
. "$deploy/report.sh"

# A program counts only in the folders Debian installs to: another interpreter or server that comes
# first in PATH is not the one we build and test with.
has_command()
{
	local dir

	for dir in /usr/bin /usr/sbin /bin /sbin; do
		[[ -x $dir/$1 ]] && return 0
	done
	return 1
}

has_file()
{
	local found=($1) # a glob on purpose

	((${#found[@]} > 0)) && [[ -e ${found[0]} ]]
}

# Print the modules among the arguments that Debian's Python does not find.
lacking_python()
{
	if [[ ! -x /usr/bin/python3 ]]; then
		printf '%s\n' "$@"
		return
	fi
	/usr/bin/python3 -I - "$@" <<-'PY'
		import importlib.util
		import sys
		for name in sys.argv[1:]:
		    try:
		        found = importlib.util.find_spec(name)
		    except ImportError:
		        found = None
		    if found is None:
		        print(name)
	PY
}

# Print the pkg-config modules among the arguments that do not exist.
lacking_pkgconfig()
{
	local name

	if has_command pkg-config; then
		/usr/bin/pkg-config --exists "$@" 2>/dev/null && return
		for name in "$@"; do
			/usr/bin/pkg-config --exists "$name" 2>/dev/null || printf '%s\n' "$name"
		done
	else
		printf '%s\n' "$@"
	fi
}

# find_lacking TIER|PACKAGE...: set `lacking` to the needed packages that are missing, and `wanting` to the optional
# ones that are missing, both in the order of the list.
find_lacking()
{
	local name rest test word tiers=
	local -a names=()
	local -A tests=() missing=() known=()

	while read -r name rest; do
		[[ $name == '['* ]] && tiers="${name//[][]/} ${rest%]}"
		[[ $name == [a-z]* ]] || continue
		test=${rest#'# '}
		for word in "$@"; do
			[[ " all $tiers $name " == *" $word "* ]] && known[$word]=1 tests[$name]=${test%% *}
		done
		[[ -n ${tests[$name]:-} ]] && names+=("$name")
	done <"$list"
	for word in "$@"; do
		[[ -n ${known[$word]:-} ]] || fail "$list has no tier or package $word" "$list 中没有 $word"
	done

	local -a modules=() python=()
	for name in "${names[@]}"; do
		test=${tests[$name]}
		case $test in
		cmd:*) has_command "${test#cmd:}" || missing[$test]=1 ;;
		any:/*) has_file "${test#any:}" || missing[$test]=1 ;;
		any:*) command -v "${test#any:}" >/dev/null || missing[$test]=1 ;;
		file:*) has_file "${test#file:}" || missing[$test]=1 ;;
		pc:*) modules+=("${test#pc:}") ;;
		py:*) python+=("${test#py:}") ;;
		*) fail "$list has no valid test for $name" "$list 中 $name 的检测方式有误" ;;
		esac
	done
	for name in $(lacking_pkgconfig "${modules[@]}"); do
		missing[pc:$name]=1
	done
	for name in $(lacking_python "${python[@]}"); do
		missing[py:$name]=1
	done

	lacking=()
	wanting=()
	for name in "${names[@]}"; do
		test=${tests[$name]}
		[[ -n ${missing[$test]:-} ]] || continue
		if [[ $test == any:* ]]; then
			wanting+=("$name")
		else
			lacking+=("$name")
		fi
	done
}

# apt closes its status descriptor for the packages' scripts, so that must not be the standard output itself.
apt()
{
	DEBIAN_FRONTEND=noninteractive UCF_FORCE_CONFFOLD=1 LC_ALL=C.UTF-8 \
		apt-get -qq -o DPkg::Lock::Timeout=900 -o Dpkg::Use-Pty=0 -o APT::Status-Fd=3 \
		-o Dpkg::Options::=--force-confold -o Acquire::Retries=3 "$@" 3>&1
}

update_index()
{
	local try

	for try in 1 2 3; do
		apt update && return 0
		sleep "$try"
	done
	return 1
}

# Keep Debian's package from creating and starting a database cluster of its own: Tributary makes
# its clusters itself.
forbid_main_cluster()
{
	local conf=/etc/postgresql-common/createcluster.conf

	[[ -e $conf ]] && return
	echo "writing $conf so that PostgreSQL's package creates no cluster"
	mkdir -p "${conf%/*}" &&
		echo 'create_main_cluster = false' >"$conf"
}

policy=/usr/sbin/policy-rc.d

# Without systemd (in a chroot or a container) a package would start its daemon itself: forbid it.
# With an argument, forbid it under systemd too.
forbid_services()
{
	[[ -e $policy || (-d /run/systemd/system && $# == 0) ]] && return
	printf '#!/bin/sh\nexit 101\n' >"$policy" || return
	trap 'rm -f "$policy"' EXIT
	trap 'exit 130' INT TERM HUP PIPE
	chmod 755 "$policy"
}

# Print the services that these new packages enable. We run those programs ourselves, on other ports.
unwanted_services()
{
	printf '%s\n' "$@" | sed -n 's/^\(caddy\|etcd\|haproxy\|patroni\|pgbouncer\)\(-server\)\?$/\1.service/p'
}

install_needed()
{
	if [[ " $* " == *' postgresql '* ]]; then
		forbid_main_cluster || return
	fi
	forbid_services && apt install -y --no-install-recommends "$@"
}

# Install the optional packages that this Debian release has. --no-remove: a Node.js from elsewhere
# may conflict with Debian's npm, and must stay.
install_wanted()
{
	local name known=() services

	for name in "$@"; do
		[[ -n $(apt-cache show "$name") ]] && known+=("$name")
	done
	mapfile -t services < <(unwanted_services "${known[@]}")
	forbid_services "${services[@]}" && apt install -y --no-remove --no-install-recommends "${known[@]}" || return
	((${#services[@]} == 0)) || systemctl disable "${services[@]}"
}

# give_up ENGLISH CHINESE: say why packages are still missing. That is a failure only if one of them is needed.
give_up()
{
	printf 'missing: %s\n' "${lacking[*]} ${wanting[*]}" >>"$log"
	((${#lacking[@]} == 0)) || fail "$@"
	say "continuing without the optional packages: $1; the log is $log" "已跳过可选软件包：$2；日志见 $log"
	exit 0
}

case ${1:-} in
-h | --help)
	sed -n '2,/^set /s/^# \{0,1\}//p' "$0"
	exit 0
	;;
--check)
	shift
	find_lacking "${@:-chain}"
	! printf '%s\n' "${lacking[@]}" "${wanting[@]}" | grep .
	exit
	;;
--as-root) # NEEDED WANTED. One process does all that needs root, so sudo asks once, however long that takes.
	echo "running as root"
	update_index
	[[ -z $2 ]] || install_needed $2 || exit
	[[ -z $3 ]] || install_wanted $3
	exit 0
	;;
esac

find_lacking "${@:-chain}"
all=("${lacking[@]}" "${wanting[@]}")
((${#all[@]} == 0)) && exit 0
begin_log
say "installing ${#all[@]} Debian packages: ${all[*]}" "安装 ${#all[@]} 个 Debian 软件包：${all[*]}"
command -v apt-get >/dev/null ||
	give_up "this is not a Debian system, so install their equivalents yourself" "本机不是 Debian 系统，请自行安装对应的软件包"

sudo=()
again="$deploy/install.sh ${*:-chain}"
if ((EUID != 0)); then
	sudo=(sudo)
	command -v sudo >/dev/null || give_up "there is no sudo, so run '$again' as root" "本机没有 sudo，请以 root 执行“$again”"
	# sudo asks at the controlling terminal, whatever our standard input is.
	{ : </dev/tty || sudo -n true; } 2>>"$log" ||
		give_up "sudo needs a password and there is no terminal, so first run '$again' at a terminal" \
			"sudo 需要密码，但当前没有终端，请先在终端中执行“$again”"
fi
"${sudo[@]}" "$deploy/install.sh" --as-root "${lacking[*]}" "${wanting[*]}" </dev/null 2>&1 |
	show_progress "installing" "正在安装" && find_lacking "${@:-chain}"
grep -qx "running as root" "$log" || give_up "sudo has refused, so run '$again' as root" "sudo 未予授权，请以 root 执行“$again”"
((${#lacking[@]} + ${#wanting[@]} == 0)) || give_up "apt-get could not install all packages" "apt-get 未能安装全部软件包"
rm -f "$log"
say "done" "完成"
