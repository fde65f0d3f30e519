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

// A savedState is what a monitor needs to resume after a restart. Fields may be added, because gob ignores unknown
// ones, but not renamed.
type savedState struct {
	Version  int
	Read     map[uint64]int64 // as in eventlog.Follower
	Judge    []byte
	Alarms   []alarm
	Findings []oscillation.Finding // of the alarms
	Untold   []string              // notice lines that may not have been printed yet
}

const version = 2

// One printedMark is appended to the state file for each line of Untold that has been printed. Appending is so
// fast that a crash between printing and marking is very unlikely.
const printedMark = "."

// Save encodes the monitor's state, with the read offsets and the unprinted lines that pending returns. pending is
// called under the monitor's lock, so its lines are consistent with the alarms.
func (m *Monitor) Save(read map[uint64]int64, pending func() []string) (string, error) {
	m.lock.Lock()
	defer m.lock.Unlock()
	var detectorState, all bytes.Buffer
	if err := m.detector.Save(&detectorState); err != nil {
		return "", err
	}
	s := savedState{Version: version, Read: read, Judge: detectorState.Bytes(), Untold: pending()}
	for a, f := range m.alarms {
		s.Alarms, s.Findings = append(s.Alarms, a), append(s.Findings, f)
	}
	err := gob.NewEncoder(&all).Encode(s)
	return all.String(), err
}

// Load restores the monitor from the text of a state file: what Save encoded, followed by one mark for each notice that
// was printed since. It returns the read offsets of the logs, and the notices that have not been printed. Active alarms
// are restored without new notices.
func (m *Monitor) Load(text []byte) (read map[uint64]int64, pending []string, err error) {
	m.lock.Lock()
	defer m.lock.Unlock()
	var saved savedState
	reader := bytes.NewReader(text)
	if err := gob.NewDecoder(reader).Decode(&saved); err != nil {
		return nil, nil, fmt.Errorf("not a state file of gyre check --follow: %w", err)
	}
	if saved.Version != version {
		return nil, nil, fmt.Errorf("the state has version %d, this program wants %d", saved.Version, version)
	}

	detectorState := bytes.NewReader(saved.Judge)
	if err := m.detector.Load(detectorState); err != nil {
		return nil, nil, err
	}
	m.newest, m.newestReadAt = m.detector.To, time.Now()
	for i := range saved.Findings {
		m.alarms[saved.Alarms[i]] = m.detector.WithLayout(saved.Findings[i])
	}
	// Where the detector still has the finding of a restored alarm, prefer that up-to-date version.
	current := []iter.Seq[oscillation.Finding]{m.detector.Oscillating(time.Time{}),
		m.detector.MissingOrOrphaned(m.detector.To)}
	for _, findings := range current {
		for f := range findings {
			if a := (alarm{f.Place, f.Verdict.Property}); slices.Contains(saved.Alarms, a) {
				m.alarms[a] = f
			}
		}
	}
	// Each byte left after the encoded state is a mark for one line that has been printed.
	printed := min(reader.Len(), len(saved.Untold))
	return saved.Read, saved.Untold[printed:], nil
}
