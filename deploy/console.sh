#!/bin/bash
# Add the libraries from npm, the guides and the examples to the pages that the build has bundled.
#
#   deploy/console.sh [DIR]
#
# DIR is the build folder, `build` in the top-level folder unless given. npm installs exactly what
# console/package-lock.json names, by hashes, and runs no script of a package. A cache in
# $XDG_CACHE_HOME/tributary keeps that for the next time. Nothing else of Tributary needs the console.
#
# The exit status is 3 if the libraries cannot be downloaded, and 1 after any other failure.
set -u

case ${1:-} in
-h | --help)
	sed -n '2,/^set /s/^# \{0,1\}//p' "$0"
	exit 0
	;;
esac
top=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd) || exit 1
out=${1:-$top/build}/console
lock=$(sha256sum <"$top/console/package-lock.json" | cut -c1-16)
cache=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/tributary/console-$lock
made=$lock-$(sha256sum <"$0" | cut -c1-16)
scratch=
trap 'rm -rf "$scratch"' EXIT

me=console
. "$top/deploy/report.sh"

# The cache is whole or absent, since it gets its name last.
fetch()
{
	command -v npm >/dev/null || {
		say "npm is not installed (apt-get install npm); all else works without it" \
			"未安装 npm（apt-get install npm）；其他功能不受影响"
		exit 3
	}
	say "fetching its libraries with npm" "用 npm 下载所需的库"
	begin_log
	mkdir -p "${cache%/*}" && scratch=$(mktemp -d "$cache.XXXX") &&
		cp "$top"/console/{package.json,package-lock.json,.npmrc} "$scratch" || exit 1
	(cd "$scratch" &&
		timeout 400 npm ci --no-progress --loglevel=error --fetch-retries=1 </dev/null 9>&-) &>"$log" ||
		fail "npm could not fetch the libraries, but all else works without them" \
			"npm 未能下载所需的库，其他功能不受影响" 3
	mv -T "$scratch" "$cache" 2>/dev/null || [[ -d $cache ]] || exit 1
	rm -rf "$scratch" "$log"
}

# take PACKAGE FILE NAME: the copy is called PACKAGE-VERSION.NAME, where @a/b becomes a-b
take()
{
	local from=$cache/node_modules/$1 name=${1#@} version

	version=$(sed -n 's/^ *"version": "\(.*\)".*/\1/p' "$from/package.json" | head -n 1)
	name=${name/\//-}-$version.$3
	cp "$from/$2" "$scratch/$name" && gzip -9nk "$scratch/$name" ||
		fail "$1 has no $2" "$1 中没有 $2"
}

mkdir -p "$out" || exit 1
exec 9>"$out/.lock"
flock 9
mkdir -p "$out/examples" && ln -sft "$out/examples" "$top"/deploy/examples/{bills,crm,vouchers} || exit 1
mkdir -p "$out/../docs" && ln -sft "$out/../docs" "$top"/docs/{guides,runbooks,pictures,glossary.md} || exit 1
[[ $(cat "$out/vendor/.made" 2>/dev/null) == "$made" ]] && exit 0
[[ -d $cache ]] || fetch
scratch=$(mktemp -d "$out/.vendor.XXXX") || exit 1
take vue dist/vue.runtime.global.prod.js js
take element-plus dist/index.full.min.js js
take element-plus dist/index.css css
take element-plus dist/locale/zh-cn.min.mjs zh-cn.js
take htm dist/htm.module.js js
take write-excel-file bundle/write-excel-file.min.js js
take fflate esm/browser.js js # it comes with write-excel-file
take uqr dist/index.mjs js
take marked lib/marked.esm.js js
take jsbarcode dist/barcodes/JsBarcode.code128.min.js js
take jsbarcode MIT-LICENSE.txt license.txt
take core-js-bundle minified.js js
take @zxing/library umd/index.min.js js # it contains ts-custom-error
take echarts dist/echarts.common.min.js js
take echarts NOTICE notice.txt
take echarts licenses/LICENSE-d3 d3-license.txt
for package in vue element-plus htm write-excel-file fflate uqr marked core-js-bundle @zxing/library ts-custom-error \
	echarts zrender; do
	take "$package" LICENSE license.txt
done
cp "$cache/node_modules/axe-core/axe.min.js" "$out/.axe.js" || exit 1 # for the tests; it is never served
printf '%s\n' "$made" >"$scratch/.made"
chmod 755 "$scratch" && rm -rf "$out/vendor" && mv -T "$scratch" "$out/vendor"
