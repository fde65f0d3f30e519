package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"gyre/sim"
)

// Options parses key=value words into a map. Every key must be among the allowed keys, have a value, and occur at most
// once.
func Options(words []string, allowedKeys ...string) (map[string]string, error) {
	values := map[string]string{}
	for _, w := range words {
		key, value, ok := strings.Cut(w, "=")
		known := slices.Contains(allowedKeys, key)
		switch {
		case !ok && len(allowedKeys) == 0:
			return nil, fmt.Errorf("unexpected %q", w)
		case !ok:
			return nil, fmt.Errorf("unexpected %q (options are written %s=...)", w, strings.Join(allowedKeys, "=..., "))
		case !known && len(allowedKeys) == 0:
			return nil, fmt.Errorf("unknown option %q (this directive has no options)", key)
		case !known:
			return nil, fmt.Errorf("unknown option %q (have %s)", key, strings.Join(allowedKeys, ", "))
		case values[key] != "":
			return nil, fmt.Errorf("%s is given twice", key)
		case value == "":
			return nil, fmt.Errorf("%s= has no value", key)
		}
		values[key] = value
	}
	return values, nil
}

// parseOptions parses the key=value words of a directive into d. The slice options has their patterns from the syntax
// line u, such as "[for=SPAN]"; those without brackets are required.
func (u Usage) parseOptions(d *Directive, options, words []string) error {
	keys := make([]string, len(options))
	for i, option := range options {
		keys[i], _, _ = strings.Cut(strings.TrimPrefix(option, "["), "=")
	}
	values, err := Options(words, keys...)
	if err != nil {
		return err
	}
	for i, option := range options {
		value := values[keys[i]]
		if value == "" {
			if required := option[0] != '['; required {
				return fmt.Errorf("%s= is missing (write %s)", keys[i], u)
			}
			continue
		}
		signed := strings.HasSuffix(option, "=[-]SPAN")
		if err := d.setOption(keys[i], value, signed); err != nil {
			return err
		}
	}
	return nil
}

// setOption parses the value of option key into the matching field of d. Durations must be positive, except for
// by=, where 0s ends an earlier directive and, if signed is set, a negative value is allowed.
func (d *Directive) setOption(key, value string, signed bool) (err error) {
	switch key {
	case "after", "x", "terminators":
		d.Count, err = Count(key, value, 1, CountMax)
	case "times":
		d.Times, err = Count(key, value, 1, CountMax)
	case "state":
		d.State, err = Count(key, value, 0, CountMax)
	case "until":
		var at sim.Duration
		at, err = sim.ParseDuration(value)
		if err != nil {
			return fmt.Errorf("%s: %w", key, err)
		}
		d.Until = sim.Time(at)
	case "by":
		magnitude, negative := value, false
		if signed {
			magnitude, negative = strings.CutPrefix(value, "-")
		}
		d.Span, err = Span(key, magnitude)
		if negative {
			d.Span = -d.Span
		}
	default: // for, down and every
		var span sim.Duration
		span, err = Span(key, value)
		if err == nil && span == 0 {
			err = fmt.Errorf("%s must be longer than 0s", key)
		}
		if key == "for" {
			d.For = span
		} else {
			d.Span = span
		}
	}
	return err
}

// Count reads a whole number within bounds.
func Count(key, value string, low, high int) (int, error) {
	n, err := strconv.Atoi(value)
	switch {
	case err != nil || n < low:
		return low, fmt.Errorf("%s: bad count %q: write a whole number from %d to %d", key, value, low, high)
	case n > high:
		return high, fmt.Errorf("%s: %d is too many (at most %d)", key, n, high)
	}
	return n, nil
}

// Span reads a duration of at most SpanMax.
func Span(key, value string) (sim.Duration, error) {
	d, err := sim.ParseDuration(value)
	if err != nil {
		return 0, fmt.Errorf("%s: %w", key, err)
	}
	if d > SpanMax {
		return 0, fmt.Errorf("%s: %s is too long (at most %s)", key, d, SpanMax)
	}
	return d, nil
}
