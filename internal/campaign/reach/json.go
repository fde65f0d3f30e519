package reach

import "encoding/json"

// MarshalJSON implements json.Marshaler.
func (r *Report) MarshalJSON() ([]byte, error) {
	if r.Err != nil {
		return json.Marshal(map[string]string{"error": r.Err.Error()})
	}
	type statement struct {
		Place   string `json:"place"`
		Code    string `json:"code"`
		Command string `json:"command,omitempty"` // of another campaign, which executes it
	}
	unreached := []statement{}
	for _, s := range r.Unreached {
		unreached = append(unreached, statement{s.Place(), s.Code, r.alternativeFor(s).Command})
	}
	return json.Marshal(struct {
		Changed   int         `json:"changed"`
		Unreached []statement `json:"unreached"`
		Partial   bool        `json:"partial,omitempty"` // seeds that were not repeated may reach more
	}{r.Changed, unreached, r.isPartial()})
}
