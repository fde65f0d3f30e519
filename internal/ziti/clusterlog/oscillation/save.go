package oscillation

import (
	"encoding/gob"
	"io"
)

// Save writes what the judge knows, except for findings that are over, so that another judge can go on.
func (j *Judge) Save(w io.Writer) error { return gob.NewEncoder(w).Encode(&j.memory) }

// Load reads what another judge has saved.
func (j *Judge) Load(r io.Reader) error {
	saved := New().memory
	if err := gob.NewDecoder(r).Decode(&saved); err != nil {
		return err
	}
	j.memory = saved
	return nil
}
