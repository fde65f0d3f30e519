package debugger

import (
	"testing"

	tea "charm.land/bubbletea/v2"

	"gyre/internal/report/recording"
)

func TestTerminalResizesAndQuits(t *testing.T) {
	s := &Screen{Run: &recording.Run{Hosts: []string{"", "a"}, Events: []recording.Event{{Node: 1}}}, Width: 80, Height: 24}
	m := terminal{s}
	m.Update(tea.WindowSizeMsg{Width: 100, Height: 30})
	if s.Width != 100 || s.Height != 30 {
		t.Errorf("the screen is %d by %d", s.Width, s.Height)
	}
	if v := m.View(); !v.AltScreen || v.Content != s.String() {
		t.Errorf("the view is %+v", v)
	}
	for _, key := range "jq" {
		if _, quit := m.Update(tea.KeyPressMsg{Code: key, Text: string(key)}); (quit != nil) != (key == 'q') {
			t.Errorf("key %c: quits is %v", key, quit != nil)
		}
	}
}
