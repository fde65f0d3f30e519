#!/usr/bin/env bash
# Bundles the libraries of package.json into ../assets/libraries.js, with their licences. Needs Node.js 26.
set -euo pipefail
cd "$(dirname "$0")"
npm ci --ignore-scripts --no-audit --no-fund
out=../assets/libraries.js
{
	echo '/*'
	for licence in $(npm ls --omit=dev --all --parseable | tail -n +2 | sort); do
		printf '%s %s\n\n' "$(basename "$licence")" "$(node -p "require('$licence/package.json').version")"
		cat "$licence/LICENSE"
		echo
	done
	echo '*/'
	npx esbuild libraries.js --bundle --minify --format=iife --global-name=libraries --target=es2022 --charset=utf8
} >"$out"
cp node_modules/uplot/dist/uPlot.min.css ../assets/libraries.css
rm -rf node_modules
