#!/bin/bash
# Build Tributary, after installing the Debian packages this machine lacks.
#
#   deploy/build.sh [--programs|--tests] [DIR [MESON-OPTION...]]
#
# DIR is the build folder in the top-level folder, `build` unless given; the options count only when
# it is set up for the first time. Says on stderr what it does, and nothing when all is up to date.
# With --programs it builds only what the demo and a trial chain run: no tests, and no manual pages.
# With --tests it builds only the tests that are written in C.
set -u -o pipefail

target=all
case ${1:-} in
--programs)
	target=programs
	shift
	;;
--tests)
	target=meson-test-prereq
	shift
	;;
-h | --help)
	sed -n '2,/^set /s/^# \{0,1\}//p' "$0"
	exit 0
	;;
-*)
	printf 'build: no option %s; see deploy/build.sh --help\n' "$1" >&2
	exit 2
	;;
esac
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd) || exit 1
dir=${1:-build}
shift $(($# > 0 ? 1 : 0))

me=build
. "$top/deploy/toolchain.sh"
. "$top/deploy/report.sh"

# A developer who builds everything also wants to see the compiler's messages.
fail_build()
{
	[[ $target == programs ]] || grep -v '^\[[0-9]*/[0-9]*\] ' "$log" >&2
	fail "$@"
}

"$top/deploy/install.sh" || exit 1
cd "$top" || exit 1
begin_log

# Two builds at once in one folder would disturb each other.
{ mkdir -p "$dir" && exec 9>"$dir/.lock"; } 2>>"$log" || fail "cannot write in the folder $dir" "无法写入目录 $dir"
flock 9

if [[ ! -e $dir/build.ninja ]]; then
	say "setting up $dir" "配置 $dir"
	meson setup --buildtype=debugoptimized "$@" "$dir" >>"$log" 2>&1 9>&- ||
		fail_build "meson setup failed" "meson 配置失败"
fi
NINJA_STATUS='[%f/%t] ' ninja -C "$dir" "$target" 2>&1 9>&- | show_progress "compiling in $dir" "正在编译 $dir" ||
	fail_build "compiling failed" "编译失败"
rm -f "$log"
