# Sourced by deploy/build.sh and tests/run, to choose their tools.
#
# The compiler ($CC) and Node.js ($NODE) are those of the caller's PATH, because Debian's are older than the ones that
# we target. For all else Debian's folders come first, since its libraries belong to its own Python and protoc.
gcc_wanted=16

# has_wanted_gcc COMPILER
has_wanted_gcc()
{
	local version

	version=$($1 -dumpversion 2>/dev/null) && ((${version%%.*} >= gcc_wanted))
}

# Without such a compiler meson finds Debian's, which also builds the packages.
[[ -z ${CC:-} ]] && has_wanted_gcc gcc && CC=$(command -v gcc) && export CC
[[ -z ${NODE:-} ]] && NODE=$(command -v node) && export NODE
PATH=/usr/sbin:/usr/bin:/sbin:/bin:$PATH
