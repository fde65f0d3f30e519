package monitor

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"iter"
	"slices"
	"time"

	"gyre/internal/ziti/clusterlog/oscillation"
)

// saved is what a monitor needs to go on after a restart. Fields may be added: gob ignores those that it does not know.
type saved struct {
	Version  int
	Read     map[uint64]int64 // as in eventlog.Follower
	Judge    []byte
	Alarms   []alarm
	Findings []oscillation.Finding // of the alarms
	Untold   []string              // lines about changes that nobody may have got yet
}

const version = 2

// Told is a byte behind the state for each line of Untold that somebody has got. To add it is so fast that a process
// hardly ever dies before.
const Told = "."

// Save returns the state of the monitor as text, with how far the log has been read and the lines that untold returns.
func (m *Monitor) Save(read map[uint64]int64, untold func() []string) (string, error) {
	m.lock.Lock()
	defer m.lock.Unlock()
	var judge, all bytes.Buffer
	if err := m.judge.Save(&judge); err != nil {
		return "", err
	}
	s := saved{Version: version, Read: read, Judge: judge.Bytes(), Untold: untold()}
	for a, f := range m.alarms {
		s.Alarms, s.Findings = append(s.Alarms, a), append(s.Findings, f)
	}
	err := gob.NewEncoder(&all).Encode(s)
	return all.String(), err
}

// Load goes on where a monitor was that has saved its state. It returns how far that had read the log, and the lines
// that nobody has got yet.
func (m *Monitor) Load(text []byte) (read map[uint64]int64, untold []string, err error) {
	m.lock.Lock()
	defer m.lock.Unlock()
	var s saved
	state := bytes.NewReader(text)
	if err := gob.NewDecoder(state).Decode(&s); err != nil {
		return nil, nil, fmt.Errorf("no state of gyre check --follow: %w", err)
	}
	if s.Version != version {
		return nil, nil, fmt.Errorf("the state has version %d, this program wants %d", s.Version, version)
	}
	if err := m.judge.Load(bytes.NewReader(s.Judge)); err != nil {
		return nil, nil, err
	}
	m.newest, m.read = m.judge.To, time.Now()
	for i := range s.Findings {
		m.alarms[s.Alarms[i]] = m.judge.Dated(s.Findings[i])
	}
	for _, findings := range []iter.Seq[oscillation.Finding]{m.judge.Oscillating(time.Time{}), m.judge.Wrong(m.judge.To)} {
		for f := range findings {
			if a := (alarm{f.Place, f.Verdict.Property}); slices.Contains(s.Alarms, a) {
				m.alarms[a] = f
			}
		}
	}
	return s.Read, s.Untold[min(state.Len(), len(s.Untold)):], nil
}
