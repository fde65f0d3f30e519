package sweep

import (
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"gyre/internal/cli"
)

// Print draws the maps, as many beside each other as the width allows, and what their letters mean.
func (s *Map) Print(w io.Writer, marks map[Point]byte, width int, color bool) {
	label := utf8.RuneCountInString(s.Y.Name)
	for _, v := range s.Y.Values {
		label = max(label, utf8.RuneCountInString(v))
	}
	wide := max(len(s.X.Values), 16)
	beside := max(1, (width-label)/(wide+2))
	used := map[byte]bool{}
	for first := 0; first < len(s.options); first += beside {
		last := min(first+beside, len(s.options))
		fmt.Fprintf(w, "%*s", label, s.Y.Name)
		for m, name := range s.Algorithms[first:last] {
			fmt.Fprint(w, "  "+cli.Paint(color, "1", name))
			if first+m < last-1 {
				fmt.Fprint(w, strings.Repeat(" ", max(0, wide-len(name))))
			}
		}
		for y := len(s.Y.Values) - 1; y >= 0; y-- {
			fmt.Fprintf(w, "\n%*s", label, s.Y.Values[y])
			for m := first; m < last; m++ {
				fmt.Fprint(w, "  ")
				for x := range s.X.Values {
					mark, ok := marks[Point{Map: m, X: x, Y: y}]
					if !ok {
						mark = ' '
					}
					used[mark] = true
					fmt.Fprint(w, cli.Paint(color, kindOf(mark).color, string(mark)))
				}
				if m < last-1 {
					fmt.Fprint(w, strings.Repeat(" ", wide-len(s.X.Values)))
				}
			}
		}
		axis := s.X.Values[0]
		end := s.X.Values[len(s.X.Values)-1]
		axis += strings.Repeat(" ", max(1, wide-utf8.RuneCountInString(axis+end))) + end
		fmt.Fprintf(w, "\n%*s%s\n\n", label, "", strings.Repeat("  "+axis, last-first))
	}
	s.legend(w, used, color)
}

// legend says what the letters mean that the maps have.
func (s *Map) legend(w io.Writer, used map[byte]bool, color bool) {
	fmt.Fprintf(w, "from left to right: %s\n", s.X.Name)
	if s.Y.Name != "" {
		fmt.Fprintf(w, "from bottom to top: %s\n", s.Y.Name)
	}
	for _, k := range kinds() {
		if mark := byte(k.mark); used[mark] || used[mark|0x20] {
			fmt.Fprintf(w, "%s  %s\n", cli.Paint(color, k.color, string(k.mark)), k.text)
		}
	}
	fmt.Fprintf(w, ".  holds\na capital letter: all seeds from %s on, %d of them; a small one: some of them\n",
		s.First, s.Seeds)
}

// kindOf returns what a mark stands for. If all holds, it has no class.
func kindOf(mark byte) kind {
	for _, k := range kinds() {
		if byte(k.mark) == mark&^0x20 {
			return k
		}
	}
	return kind{color: "2"}
}
