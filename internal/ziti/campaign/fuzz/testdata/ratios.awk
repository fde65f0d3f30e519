# Reads two outputs of BenchmarkFind, and prints how many times as soon the second finds the bugs of each set.
!/^BenchmarkFind/ { next }
NR == FNR { seconds[$1] = $3; found[$1] = $5; next }
$1 in seconds {
	split($1, name, "/")
	printf "%-8s %s  %6.2f s %-6s  %6.2f s %s\n", name[2], name[3], seconds[$1], (found[$1] > 0 ? "" : "missed"), $3, ($5 > 0 ? "" : "missed")
	add(name[2])
	add("all")
}
function add(set, ratio) {
	ratio = log(seconds[$1] / $3)
	bugs[set]++
	before[set] += found[$1] > 0
	after[set] += $5 > 0
	if (found[$1] > 0 || $5 > 0) { either[set]++; sumEither[set] += ratio }
	if (found[$1] > 0 && $5 > 0) { both[set]++; sumBoth[set] += ratio }
}
END {
	for (set in bugs) {
		printf "%s: %d bugs, %d found before and %d after; geometric mean %.1f for the %d that either finds, %.1f for the %d that both find\n",
			set, bugs[set], before[set], after[set], exp(sumEither[set] / either[set]), either[set], exp(sumBoth[set] / both[set]), both[set]
	}
}
