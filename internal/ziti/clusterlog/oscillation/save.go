package oscillation

import (
	"encoding/gob"
	"io"
)

// Save writes the detector's state, without finished findings, so that Load can resume from it.
func (j *Detector) Save(w io.Writer) error { return gob.NewEncoder(w).Encode(&j.memory) }

// Load restores the state that Save wrote.
func (j *Detector) Load(r io.Reader) error {
	saved := New().memory
	if err := gob.NewDecoder(r).Decode(&saved); err != nil {
		return err
	}
	j.memory = saved
	return nil
}
