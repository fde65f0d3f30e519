package debugger

import (
	tea "charm.land/bubbletea/v2"
)

// Show shows a run on the terminal until the user ends it.
func (s *Screen) Show() error {
	_, err := tea.NewProgram(terminal{s}).Run()
	return err
}

// terminal connects the screen with the terminal.
type terminal struct{ *Screen }

// Init implements tea.Model.
func (m terminal) Init() tea.Cmd { return nil }

// Update implements tea.Model. It passes window sizes and key presses to the screen, and quits when the screen is
// done.
func (m terminal) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		m.Width, m.Height = msg.Width, msg.Height
	case tea.KeyPressMsg:
		m.Key(msg.String())
		if m.Done {
			return m, tea.Quit
		}
	}
	return m, nil
}

// View implements tea.Model.
func (m terminal) View() tea.View {
	v := tea.NewView(m.String())
	v.AltScreen = true
	return v
}
