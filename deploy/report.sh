# What the scripts of this folder print: texts in the user's language, progress and failures. A script sets `me` to its
# name, and then sources this file.

log=

# text ENGLISH CHINESE
text()
{
	if [[ ${LC_ALL:-${LC_MESSAGES:-${LANG:-}}} == zh* ]]; then
		printf '%s：%s' "$me" "$2"
	else
		printf '%s: %s' "$me" "$1"
	fi
}

say() { printf '%s\n' "$(text "$@")" >&2; }

# Set `log` to a new file. The script removes it when all has worked.
begin_log() { log=$(mktemp --tmpdir "trib-$me.XXXXXX.log") || exit 1; }

# fail ENGLISH CHINESE [STATUS]: end with one sentence and the log's path. In continuous integration nobody can open
# that file.
fail()
{
	[[ -n $log ]] || begin_log
	[[ -z ${CI:-} ]] || tail -n 30 "$log" >&2
	say "$1; the log is $log" "$2；日志见 $log"
	printf '%s\n' "$1" >>"$log"
	exit "${3:-1}"
}

# show_progress ENGLISH CHINESE: add the output of ninja or apt to the log, and show how far it is. A terminal gets one
# line that changes. Anything else gets a line for each tenth.
show_progress()
{
	local label line percent shown=-10

	label=$(text "$@")
	while IFS= read -r line; do
		printf '%s\n' "$line"
		if [[ $line =~ ^\[([0-9]+)/([1-9][0-9]*)\] ]]; then
			percent=$((100 * BASH_REMATCH[1] / BASH_REMATCH[2]))
		elif [[ $line =~ ^pmstatus:[^\ ]*:([0-9]+)\.[0-9]+: ]]; then
			percent=${BASH_REMATCH[1]}
		else
			continue
		fi
		if [[ -t 2 ]]; then
			((percent == shown)) || printf '\r%s %3d %%' "$label" "$percent" >&2
		elif ((percent / 10 != shown / 10)); then
			printf '%s %3d %%\n' "$label" "$percent" >&2
		fi
		shown=$percent
	done >>"$log"
	[[ ! -t 2 ]] || ((shown < 0)) || echo >&2
}
