# Completion of tribctl and the daemons for bash. All words come from the programs' own --help, so
# this file needs no change when their commands change.

# Print the program's commands, one a line: "config check". tribctl lists its nouns, or the commands of the noun in $2.
_trib_commands()
{
	if [[ ${1##*/} == tribctl ]]; then
		LC_ALL=C "$1" $2 --help 2>/dev/null |
			sed -nE '/^  tribctl /d; s/^  ([a-z][a-z-]*( [a-z][a-z-]*)?) .*/\1/p'
		return
	fi
	LC_ALL=C "$1" --help 2>/dev/null | sed -nE \
		-e "s/^(usage:|      ) ${1##*/} ([a-z].*)/\2/; t command" \
		-e 'b' -e ':command' -e 's/(  | --| [A-Z]).*//; p'
}

# Print the words that may follow those typed.
_trib_next_words()
{
	local command

	_trib_commands "$1" "${2%% *}" | while read -r command; do
		if [[ -z $2 ]]; then
			printf '%s\n' "${command%% *}"
		elif [[ $command == "$2 "* ]]; then
			command=${command#"$2 "}
			printf '%s\n' "${command%% *}"
		fi
	done | sort -u
}

_trib()
{
	local cur=${COMP_WORDS[COMP_CWORD]} option= typed= word line help values i IFS=$' \t\n'

	COMPREPLY=()
	[[ $cur == = ]] && cur= # bash splits --option=value into three words
	for ((i = 1; i < COMP_CWORD; i++)); do
		word=${COMP_WORDS[i]}
		if [[ -n $option ]]; then
			[[ $word == = ]] || option=
		elif [[ $word == -* ]]; then
			[[ $word == -h || $word == --help || $word == --version ]] || option=$word
		else
			typed+="${typed:+ }$word"
		fi
	done
	help=$(LC_ALL=C "$1" $typed --help 2>/dev/null)

	if [[ -n $option ]]; then
		line=$(grep -E -m 1 -e "^  (-[^ ]+ )*$option,? " <<<"$help")
		case $line in
		*' FILE '* | *' DIR '*) values=/ ;;
		*' DAY '*) values='today yesterday' ;;
		*' FORMAT '* | *' LANG '*) values=$(sed -E 's/.*  //; s/,| or / /g' <<<"$line") ;;
		esac
	elif [[ $cur == -* ]]; then
		values=$(sed -nE 's/^(  -.*[^ ])  .*/\1/p' <<<"$help" | grep -oE -e '--[a-z-]+')
	else
		values=$(_trib_next_words "$1" "$typed")
		grep -qE "^  ${1##*/} $typed \[?FILE" <<<"$help" && values=/
	fi
	if [[ $values == / ]]; then
		compopt -o filenames 2>/dev/null
		COMPREPLY=($(compgen -f -- "$cur"))
	else
		COMPREPLY=($(compgen -W "$values" -- "$cur"))
	fi
}
complete -F _trib tribctl trib-store trib-relay trib-hq trib-crm
